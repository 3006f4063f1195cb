package io.berth.events;

import java.util.List;

/**
 * A part of a list.
 *
 * @param next the cursor of the next page, or empty if this is the last.
 */
public record Page<T>(List<T> items, String next) {
    public static final int MAX_ITEMS = 500;
}
