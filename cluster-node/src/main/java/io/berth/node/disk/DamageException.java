package io.berth.node.disk;

import java.io.IOException;
import java.nio.file.Path;

/** Thrown when a stored file is corrupt. */
public final class DamageException extends IOException {

    /** The problem completes the sentence "FILE is damaged: …". */
    public DamageException(final Path file, final String problem) {
        super(file + " is damaged: " + problem);
    }
}
