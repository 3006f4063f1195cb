package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Path;

/** A way to isolate a guest that shares the worker's kernel. */
interface Confinement {
    /** Returns whether a guest has a private file system and process tree. */
    boolean hasNamespaces();

    /**
     * Returns shell commands that run {@code sh -s} in the sandbox with inherited input and output,
     * write its process ID to the directory's {@link PidFile}, and exit with its status. When that
     * shell exits, all processes that it started are killed.
     *
     * @param directory private to this guest, and removed afterwards.
     */
    String startScript(GuestSpec spec, long serial, Path directory) throws IOException;
}
