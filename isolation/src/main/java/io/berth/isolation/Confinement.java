package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Path;

/** What a guest is put into on the worker's own kernel. */
interface Confinement {
    /** Whether a guest has files and processes of its own. */
    boolean hasNamespaces();

    /**
     * Commands for a shell. They run {@code sh -s} in the sandbox with the same input and output,
     * name it in the directory's {@link PidFile}, and end with its status. When it ends, so does
     * all that it has started.
     *
     * @param directory of this guest alone; it is removed afterwards.
     */
    String startScript(GuestSpec spec, long serial, Path directory) throws IOException;
}
