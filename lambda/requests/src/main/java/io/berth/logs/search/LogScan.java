package io.berth.logs.search;

import java.util.List;
import java.util.Map;

/**
 * Asks a node for a function's lines in a range of positions. Unlike a {@link LogQuery}, it can
 * page through all stored lines. The response is a {@link LogSlice}.
 *
 * @param streams the names of the {@link LogStream streams} to read, or empty for all.
 * @param streamPrefix the text with which their names must start.
 */
public record LogScan(
        String tenant, String function, List<String> streams, String streamPrefix, Lines lines) {
    /** The path of the request on the control services of nodes and workers. */
    public static final String PATH = "/log-scan";

    /**
     * The lines that a scan asks for.
     *
     * @param terms texts that a line must contain. Only the start of the first few is compared, to
     *     bound a worker's effort, so the caller must still check the lines.
     * @param limit the maximum number of lines, 0 to {@link NewestLines#MOST_LINES}.
     * @param newest whether to return the newest lines of the range instead of the oldest.
     */
    public record Lines(LogRange range, List<String> terms, int limit, boolean newest) {
        private static final int MAX_TERMS = 8;
        private static final int MAX_TERM_LENGTH = 48;

        /** Asks only for the list of streams. */
        public static final Lines NONE = new Lines(LogRange.ALL, List.of(), 0, true);

        public Lines {
            if (limit < 0 || limit > NewestLines.MOST_LINES) {
                throw new IllegalArgumentException(
                        "ask for 0 to " + NewestLines.MOST_LINES + " lines");
            }
            terms =
                    terms.stream()
                            .limit(MAX_TERMS)
                            .map(
                                    term ->
                                            term.substring(
                                                    0, Math.min(term.length(), MAX_TERM_LENGTH)))
                            .toList();
        }
    }

    /**
     * A scan as forwarded to a worker, which identifies functions by ID instead of tenant.
     *
     * @param versions function IDs by published version number; 0 stands for $LATEST.
     */
    public record ToWorker(String function, Map<Integer, Long> versions, Lines lines) {}

    /**
     * A worker's response.
     *
     * @param sealedMs the time on its clock. Lines that it logs later have newer timestamps.
     */
    public record OfWorker(LogSlice slice, long sealedMs) {}

    /** Returns whether the scan reads the lines of this version on this worker. */
    public boolean reads(final int version, final String worker) {
        final String name = LogStream.nameOf(version, worker);
        return name.startsWith(streamPrefix) && (streams.isEmpty() || streams.contains(name));
    }
}
