package io.berth.transport;

import io.aeron.driver.MediaDriver;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Starts media drivers whose directory, and so every payload in it, is closed to other users. */
public final class PrivateDriver {
    private PrivateDriver() {}

    /** Does what {@link MediaDriver#launch} does, but with a directory of mode 700. */
    public static MediaDriver launch(final MediaDriver.Context context) {
        AeronMember.Component.DRIVER.lookUpMembers();
        // Aeron deletes a directory that exists, so it cannot be prepared. Changing the mode
        // afterwards would be too late for files that another user has opened by then.
        final Directory directory =
                new Directory(context.concludeAeronDirectory().aeronDirectory());
        AeronMember.AERON_DIRECTORY.write(context, directory);
        final MediaDriver driver = MediaDriver.launch(context);
        if (!directory.isCreated) {
            driver.close();
            throw new DriverStartException(
                    directory + " was created by another process during the start");
        }
        return driver;
    }

    /** Returns no attributes on a file system without modes, since clients run on any system. */
    static FileAttribute<?>[] mode(final Path path, final String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static final class Directory extends File {

        private boolean isCreated;

        Directory(final File path) {
            super(path.getPath());
        }

        @Override
        public boolean mkdirs() {
            final Path path = toPath();
            try {
                Files.createDirectories(path.getParent(), mode(path, "rwxr-xr-x"));
                Files.createDirectory(path, mode(path, "rwx------"));
            } catch (final IOException problem) {
                throw new DriverStartException(this + " cannot be created: " + problem, problem);
            }
            isCreated = true;
            return true;
        }
    }
}
