package io.berth.ops.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** What backup and restore say about the master key, which no backup contains. */
public final class BackupKey {
    private static final int CHUNK_BYTES = 1 << 20;

    /** More than the length of the mark with which an encrypted value names its key. */
    private static final int OVERLAP = 64;

    private BackupKey() {}

    /** Returns how to keep the key. {@code where} says where it is now. */
    public static String advice(final Object where) {
        return "the backup does not contain the master key ("
                + where
                + "): keep a copy of it elsewhere, such as in a password manager, because secrets, access keys and brokers' logins cannot be restored without it";
    }

    /** Says which master key the backup needs, if it has encrypted values. */
    public static Optional<String> needed(final Path backup) {
        return Optional.of(idsIn(backup))
                .filter(ids -> !ids.isEmpty())
                .map(
                        ids ->
                                "its encrypted values need the master key with the ID "
                                        + String.join(" or ", ids)
                                        + (ids.size() > 1 ? ", of which the latest suffices" : ""));
    }

    /**
     * Returns a warning if the backup has values that the key in one of the nodes' files cannot
     * decrypt.
     */
    public static Optional<String> problem(final Path backup, final List<Path> keyFiles) {
        final Set<String> needed = idsIn(backup);
        final List<String> faults =
                needed.isEmpty()
                        ? List.of()
                        : keyFiles.stream()
                                .flatMap(file -> faultOf(file, needed).stream())
                                .toList();
        return faults.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the backup needs the master key of its cluster (ID "
                                + String.join(" or ", needed)
                                + "), but "
                                + String.join(", and ", faults)
                                + ". The secrets, access keys and brokers' logins under that key fail until you copy it there, or set them again");
    }

    private static Optional<String> faultOf(final Path file, final Set<String> needed) {
        try {
            final MasterKey key = new MasterKeyFile(file).get();
            final Set<String> lacking = new TreeSet<>(needed);
            lacking.removeIf(id -> key.dataKey(id).isPresent());
            if (lacking.isEmpty()) {
                return Optional.empty();
            }
            return Optional.of(
                    file
                            + (lacking.size() < needed.size()
                                    ? " fits only some of its values, which is harmless if that was the latest key at the time of the backup"
                                    : " is another key, with the ID " + key.id()));

        } catch (final IOException ex) {
            return Optional.of(
                    file + (Files.exists(file) ? " is unreadable or damaged" : " does not exist"));
        }
    }

    /** Searches the files, so that this works for every kind of backup. */
    private static Set<String> idsIn(final Path backup) {
        final Set<String> ids = new TreeSet<>();
        try (Stream<Path> files = Files.walk(backup.toRealPath())) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                addIds(file, ids);
            }
        } catch (final IOException | UncheckedIOException ignored) {
            // The restore has read all files that it needs, and must not stop halfway for another.
        }
        return ids;
    }

    private static void addIds(final Path file, final Set<String> ids) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String text = "";
            for (byte[] chunk = in.readNBytes(CHUNK_BYTES);
                    chunk.length > 0;
                    chunk = in.readNBytes(CHUNK_BYTES)) {
                text =
                        text.substring(Math.max(0, text.length() - OVERLAP))
                                + new String(chunk, ISO_8859_1);
                ids.addAll(MasterKey.idsIn(text));
            }
        }
    }
}
