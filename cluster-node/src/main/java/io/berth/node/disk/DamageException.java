package io.berth.node.disk;

import java.io.IOException;
import java.nio.file.Path;

/** A stored file does not hold what was written to it. */
public final class DamageException extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * @param problem completes the sentence "FILE is damaged: …".
     */
    public DamageException(final Path file, final String problem) {
        super(file + " is damaged: " + problem);
    }
}
