package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Path;

/** Provides the empty file systems of {@link TmpDisks}. Thread safe. */
interface TmpSource {
    /** Gets ready to mount a file system of this size. The default size is ready from the start. */
    default void prepare(final int megabytes) throws IOException {}

    /** Returns a command that mounts a new file system in the mount namespace of its shell. */
    String mountScript(int megabytes, Path mountPoint);
}
