package io.berth.front.http;

/** The parts of a path between its slashes, found without copying them. Any part may be empty. */
final class PathSegments {
    private final String path;

    /** The index at which each segment starts, and at which one more would start. */
    private final int[] starts;

    PathSegments(final String path) {
        this.path = path;
        int count = 1;
        for (int at = path.indexOf('/'); at >= 0; at = path.indexOf('/', at + 1)) {
            count++;
        }
        starts = new int[count + 1];
        for (int i = 1; i < count; i++) {
            starts[i] = path.indexOf('/', starts[i - 1]) + 1;
        }
        starts[count] = path.length() + 1;
    }

    int size() {
        return starts.length - 1;
    }

    boolean isEmpty(final int index) {
        return length(index) == 0;
    }

    boolean is(final int index, final String text) {
        return length(index) == text.length() && path.startsWith(text, starts[index]);
    }

    String get(final int index) {
        return path.substring(starts[index], starts[index] + length(index));
    }

    /** Returns the path from this segment on, or an empty string if it has no such segment. */
    String from(final int index) {
        return index < size() ? path.substring(starts[index]) : "";
    }

    private int length(final int index) {
        return starts[index + 1] - starts[index] - 1;
    }
}
