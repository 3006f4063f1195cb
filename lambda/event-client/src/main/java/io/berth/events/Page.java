package io.berth.events;

import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A part of a list.
 *
 * @param next the cursor of the next page, or empty if this is the last.
 */
public record Page<T>(List<T> items, String next) {
    public static final int MAX_ITEMS = 500;

    /** Returns the items of all pages, each of which is fetched by its cursor when it is needed. */
    public static <T> Stream<T> all(final Function<String, Page<T>> pages) {
        return Stream.iterate(
                        pages.apply(""),
                        Objects::nonNull,
                        page -> page.next.isEmpty() ? null : pages.apply(page.next))
                .flatMap(page -> page.items.stream());
    }
}
