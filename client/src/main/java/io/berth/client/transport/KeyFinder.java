package io.berth.client.transport;

import io.berth.config.IngressEndpoints;
import io.berth.config.UserFiles;
import io.berth.wire.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;

/** Finds the key with which commands and programs log in. Thread-safe. */
public final class KeyFinder {

    private KeyFinder() {}

    /**
     * Returns the first key found, or null: {@code -Dberth.key}, {@code BERTH_KEY}, this user's
     * local cluster at that address, then {@link #usersFile}.
     *
     * @throws IllegalArgumentException if the key file cannot be used.
     */
    public static Identity find(final String ingress) {
        final Path file = fileFor(ingress);
        return file == null ? null : Identity.load(file);
    }

    /** Returns the file that {@link #find} reads, or null. */
    public static Path fileFor(final String ingress) {
        Path file = UserFiles.path(System.getProperty("berth.key", System.getenv("BERTH_KEY")));

        if (file == null) {
            file = firstOwnKey(localLinks(ingress));
        }
        if (file == null && Files.exists(usersFile())) {
            file = usersFile();
        }
        return file;
    }

    /** Returns the user's default key file, {@code ~/.config/berth/key}. */
    public static Path usersFile() {
        return UserFiles.configDirectory().resolve("key");
    }

    /**
     * Returns the links that a running local cluster keeps to its operator's key, one per loopback
     * address. They exist because a program knows the addresses but not the cluster's directory.
     */
    public static List<Path> localLinks(final String ingress) {
        final Path shared = Path.of("/dev/shm");
        final Path base =
                Files.isWritable(shared) ? shared : Path.of(System.getProperty("java.io.tmpdir"));
        final List<Path> links = new ArrayList<>();
        for (final String endpoint : IngressEndpoints.parse(ingress).split(",")) {
            if (endpoint.contains("=127.0.0.1:") || endpoint.contains("=localhost:")) {
                links.add(
                        base.resolve(
                                "berth-key-" + endpoint.substring(endpoint.lastIndexOf(':') + 1)));
            }
        }
        return links;
    }

    static Path firstOwnKey(final List<Path> links) {
        for (final Path link : links) {
            try {
                // Check both owners: any user can create a link there, to any key.
                if (Files.isReadable(link)
                        && isThisUser(Files.getOwner(link, LinkOption.NOFOLLOW_LINKS))
                        && isThisUser(Files.getOwner(link))) {
                    return link.toRealPath();
                }
            } catch (final IOException ignored) {
                // The cluster is being stopped.
            }
        }
        return null;
    }

    /** A user without a name, as in many containers, is known only as the owner of this process. */
    private static boolean isThisUser(final UserPrincipal owner) throws IOException {
        final Path process = Path.of("/proc/self");
        return owner.getName().equals(System.getProperty("user.name"))
                || Files.exists(process) && owner.equals(Files.getOwner(process));
    }
}
