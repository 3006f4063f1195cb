package io.berth.bench.peers.replica;

import java.util.Locale;

/** The lines that a server prints for its parent process. */
public final class ServerReport {
    /** Printed once by the leader, when it accepts clients. */
    public static final String SERVING = "serving";

    /** Printed once, when the process has joined its group. */
    public static final String STARTED = "started";

    /** The prefix of a line that reports an error which invalidates the measurement. */
    public static final String FAULT = "fault: ";

    /** The prefix of a line with the state digests at a marked log position. */
    public static final String DIGEST = "digest ";

    private ServerReport() {}

    /** Formats the digests. Equal lines on all replicas mean equal states (rule 37). */
    static String digest(
            final long entries, final long rollingDigest, final long structuralDigest) {
        return String.format(
                Locale.ROOT, "%s%d %016x %016x", DIGEST, entries, rollingDigest, structuralDigest);
    }
}
