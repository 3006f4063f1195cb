package io.berth.templates;

/**
 * A resource, event or setting that is left out.
 *
 * @param subject its name in the template, such as {@code Table (AWS::DynamoDB::Table)}.
 * @param reason why it is left out, and what the user can do instead.
 * @param matters false if the application needs no replacement for it, as for an IAM role.
 */
public record Omission(Position position, String subject, String reason, boolean matters) {}
