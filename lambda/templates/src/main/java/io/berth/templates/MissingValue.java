package io.berth.templates;

import io.berth.document.Position;

/**
 * A value that the user must give, such as a parameter without a default or a reference to a
 * resource that is left out.
 *
 * @param name its key in {@link Inputs#parameters}, such as {@code Table} or {@code Queue.Arn}.
 * @param description what the value is.
 */
public record MissingValue(Position position, String name, String description) {}
