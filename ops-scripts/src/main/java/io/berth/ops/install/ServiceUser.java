package io.berth.ops.install;

import io.berth.code.FileTrees;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Gives files to the user that runs the services. Only root does so, and only if that user exists.
 * That user can replace anything in its directories, so its symbolic links are never followed.
 */
public final class ServiceUser {
    public static final String NAME = "berth";

    /** The directory of the settings with which the services start. */
    public static final Path SETTINGS = Path.of("/etc/berth");

    private static final String SANDBOXES = "sandboxes-";
    private static final Pattern OF_WORKER =
            Pattern.compile(
                    "lost\\+found|worker\\.key|relay\\.socket|code|functions|(sandboxes|usage|nodes)-.*");
    private static final int MAX_LINKS = 40;

    /** Null if files stay with the user of this process. */
    private final UserPrincipal user;

    private final Consumer<String> warnings;

    ServiceUser(final String name, final Consumer<String> warnings) throws IOException {
        user = "root".equals(System.getProperty("user.name")) ? find(name) : null;
        this.warnings = warnings;
    }

    public static ServiceUser ofThisHost(final Consumer<String> warnings) throws IOException {
        return new ServiceUser(NAME, warnings);
    }

    private static UserPrincipal find(final String name) throws IOException {
        try {
            return FileSystems.getDefault()
                    .getUserPrincipalLookupService()
                    .lookupPrincipalByName(name);
        } catch (final UserPrincipalNotFoundException none) {
            return null;
        }
    }

    /** Returns whether the user exists and this process is root, which can act for it. */
    public boolean isAvailable() {
        return user != null;
    }

    /** Returns whether the path exists and belongs to root. */
    public static boolean belongsToRoot(final Path path) throws IOException {
        return Files.exists(path) && (int) Files.getAttribute(path, "unix:uid") == 0;
    }

    /** Creates a directory that the service owns. A directory with other files is not changed. */
    public void makeDirectory(final Path directory) throws IOException {
        final Path real = resolve(directory);
        if (real == null) {
            return;
        }
        HostSettings.makeDirectories(real);
        if (FileTrees.list(real).stream().allMatch(one -> one.endsWith("lost+found"))) {
            HostSettings.view(real).setPermissions(PosixFilePermissions.fromString("rwxr-x---"));
            give(real);
        } else if (isAvailable() && belongsToRoot(real)) {
            warnOfOwner(real, "it is not empty");
        }
    }

    /**
     * Gives the service the directory for a worker's sandboxes and usage, but nothing in it.
     *
     * @return whether the owner has changed.
     */
    public boolean giveWorkerDirectory(final Path directory) throws IOException {
        final Path real = isAvailable() ? resolve(directory) : null;
        if (real == null || !belongsToRoot(real)) {
            return false;
        }
        for (final Path entry : FileTrees.list(real)) {
            final String name = entry.getFileName().toString();
            if (name.startsWith(SANDBOXES) && belongsToRoot(entry)) {
                warnOfOwner(real, "a worker has run there as root");
                return false;
            }
            if (!OF_WORKER.matcher(name).matches() && !real.endsWith("berth/worker")) {
                warnOfOwner(real, "it also holds files that are not the worker's");
                return false;
            }
        }
        give(real);
        return true;
    }

    private void warnOfOwner(final Path directory, final String reason) {
        warnings.accept(
                ("%s still belongs to root, because %s; to run the service as the user %s,"
                                + " change its owner or choose a dedicated directory with --data")
                        .formatted(directory, reason, user.getName()));
    }

    /** Makes the service the owner of a file or directory. */
    public void give(final Path path) throws IOException {
        final Path real = isAvailable() ? resolve(path) : null;
        if (real != null) {
            HostSettings.view(real).setOwner(user);
        }
    }

    /** Returns the path without symbolic links. Warns and returns null if one is the service's. */
    private Path resolve(final Path path) throws IOException {
        return resolve(path.toAbsolutePath(), MAX_LINKS);
    }

    private Path resolve(final Path path, final int linksLeft) throws IOException {
        if (linksLeft == 0) {
            throw new IOException(path + " has too many levels of symbolic links");
        }
        Path real = path.getRoot();
        for (final Path name : path) {
            final Path parent = real;
            real = parent.resolve(name).normalize();
            if (Files.isSymbolicLink(real)) {
                if (Files.getOwner(parent).equals(user)
                        || HostSettings.view(real).getOwner().equals(user)) {
                    warnings.accept(
                            "%s is a symbolic link that the user %s can change, so its target keeps its owner and mode"
                                    .formatted(real, user.getName()));
                    return null;
                }
                real = resolve(parent.resolve(Files.readSymbolicLink(real)), linksLeft - 1);
                if (real == null) {
                    return null;
                }
            }
        }
        return real;
    }
}
