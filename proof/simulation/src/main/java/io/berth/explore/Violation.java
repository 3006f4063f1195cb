package io.berth.explore;

import java.util.List;
import java.util.stream.Collectors;

/**
 * A violated invariant and the choices that lead to it.
 *
 * @param path the choices; the explorer reports a shortest path.
 * @param inRunOut whether the violation appears only in the {@link RunOut} after the path.
 */
public record Violation(List<Choice> path, String message, boolean inRunOut) {
    /** Returns the path as one line that can be passed back for a replay. */
    public String pathText() {
        return textOf(path);
    }

    static String textOf(final List<Choice> path) {
        return path.stream().map(Choice::label).collect(Collectors.joining(","));
    }
}
