package io.berth.bench.peers;

import java.util.List;

/** The JVM options that the libraries of the compared systems need. */
public final class LibraryOptions {
    private static final int WARNS_OF_UNSAFE = 24;

    private LibraryOptions() {}

    /** Returns the options that silence newer JVMs' warnings about native and off-heap access. */
    public static List<String> ofJvm() {
        return Runtime.version().feature() >= WARNS_OF_UNSAFE
                ? List.of(
                        "--sun-misc-unsafe-memory-access=allow",
                        "--enable-native-access=ALL-UNNAMED")
                : List.of();
    }
}
