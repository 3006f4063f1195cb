package io.berth.registry.backup;

import io.berth.authority.DataKey;
import io.berth.authority.MasterKey;
import io.berth.control.ControlJson;
import io.berth.node.disk.DamageException;
import io.berth.node.storage.SnapshotBackup;
import io.berth.registry.backup.BackupIndex.Piece;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The backups at one location: {@code backups/TIME-KEY} for each index, and {@code pieces/KEY/ID}
 * for the content. KEY is the ID of the master key. Every object is encrypted, and bound to its
 * name.
 */
public final class BackupRepository implements AutoCloseable {
    static final String INDEXES = "backups";
    static final String PROBES = "probe";

    private static final Pattern NAME = Pattern.compile("\\d{8}T\\d{6}Z-[0-9a-f]{8}");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final BackupLocation location;
    private final ObjectStore store;
    private final MasterKey master;

    public BackupRepository(
            final BackupLocation location,
            final BackupLocation.Login login,
            final MasterKey master) {
        this.location = location;
        store = location.open(login);
        this.master = master;
    }

    /** Returns the ID of the master key that a backup needs. */
    public static String keyIdOf(final String name) {
        return name.substring(name.indexOf('-') + 1);
    }

    /** Returns the names of all backups, oldest first. */
    public List<String> names() throws IOException {
        return store.list(INDEXES).keySet().stream()
                .filter(NAME.asMatchPredicate())
                .sorted()
                .toList();
    }

    /** Returns the name itself if that backup exists, or for null the newest. */
    public String find(final String name) throws IOException {
        final List<String> names = names();
        if (names.isEmpty()) {
            throw new IOException(
                    "there is no backup in "
                            + location
                            + ": give the location of 'berth backups enable'");
        }
        if (name != null && !names.contains(name.strip())) {
            throw new IOException(
                    "there is no backup "
                            + name
                            + " in "
                            + location
                            + ": see 'berth backups list'");
        }
        return name == null ? names.get(names.size() - 1) : name.strip();
    }

    boolean hasKeyFor(final String name) {
        return master.dataKey(keyIdOf(name)).isPresent();
    }

    public BackupIndex read(final String name) throws IOException {
        final BackupIndex index =
                ControlJson.read(open(name, INDEXES + '/' + name), BackupIndex.class);
        if (index.format() > BackupIndex.FORMAT) {
            throw new IOException(
                    "the backup " + name + " is from a later release of Berth: install that one");
        }
        return index;
    }

    private byte[] open(final String backup, final String object) throws IOException {
        final DataKey key =
                master.dataKey(keyIdOf(backup))
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "the backup %s needs the master key with the ID %s, but this one has the ID %s: give the copy from that time with --master-key"
                                                        .formatted(
                                                                backup,
                                                                keyIdOf(backup),
                                                                master.id())));
        final byte[] sealed =
                store.get(object).orElseThrow(() -> damage(backup, object + " is missing"));
        return cipherOf(key)
                .open(object, sealed)
                .orElseThrow(() -> damage(backup, object + " was truncated or altered"));
    }

    private static IOException damage(final String backup, final String what) {
        return new IOException(
                "the backup %s is damaged, because %s: use another one, and delete a damaged object so that the next backup sends it again"
                        .formatted(backup, what));
    }

    private static DataKey cipherOf(final DataKey key) {
        return key.derive("backup content");
    }

    private static String piecesOf(final String keyId) {
        return "pieces/" + keyId;
    }

    /**
     * Checks every object of a backup, and writes it as a directory that {@code berth cluster
     * restore} takes.
     *
     * @param withCode whether to write the code too, which is otherwise only checked.
     */
    public void extract(final String name, final Path directory, final boolean withCode)
            throws IOException {
        try (BackupTree tree = new BackupTree(directory)) {
            copy(
                    name,
                    (file, content) -> {
                        if (withCode || !BackupTree.isCode(file)) {
                            tree.put(file, content);
                        } else {
                            content.writeTo(OutputStream.nullOutputStream());
                        }
                    });

            tree.complete();
        } catch (final DamageException damage) {
            throw new IOException(
                    "the backup "
                            + name
                            + " was damaged before it was sent ("
                            + damage.getMessage()
                            + "): use another one",
                    damage);
        }
    }

    void copy(final String name, final SnapshotBackup.Target target) throws IOException {
        for (final BackupIndex.File file : read(name).files()) {
            target.put(
                    file.name(),
                    out -> {
                        for (final Piece piece : file.pieces()) {
                            out.write(open(name, piecesOf(keyIdOf(name)) + '/' + piece.id()));
                        }
                    });
        }
    }

    /** Throws unless objects can be written, listed, read and deleted. */
    void probe() throws IOException {
        final String object = PROBES + '/' + UUID.randomUUID();
        store.put(object, new byte[1]);
        final boolean isKept = !store.list(PROBES).isEmpty() && store.get(object).isPresent();
        store.delete(object);
        if (!isKept) {
            throw new IOException(location + " does not return what was written there");
        }
    }

    void requireTested() throws IOException {
        store.requireTested();
    }

    /** Returns the stored lengths of the pieces under the current key, by their IDs. */
    Map<String, Long> pieces() throws IOException {
        return store.list(piecesOf(master.id()));
    }

    String idOf(final byte[] identity) {
        return HexFormat.of().formatHex(master.dataKey().derive("backup names").digest(identity));
    }

    void put(final Piece piece, final byte[] content) throws IOException {
        seal(piecesOf(master.id()) + '/' + piece.id(), content);
    }

    /** Completes a backup, and returns its name. */
    String put(final Instant time, final BackupIndex index) throws IOException {
        final String name = TIME.format(time) + '-' + master.id();
        seal(INDEXES + '/' + name, ControlJson.write(index));
        return name;
    }

    private void seal(final String object, final byte[] content) throws IOException {
        store.put(object, cipherOf(master.dataKey()).seal(object, content));
    }

    /**
     * Deletes the oldest backups, and then the pieces that no backup uses.
     *
     * @param newest is kept even if a wrong clock has dated others after it.
     * @param keyIds those of this cluster. The backups of any other are left alone.
     */
    void prune(final String newest, final int keep, final Set<String> keyIds) throws IOException {
        final List<String> kept = new ArrayList<>(names());
        kept.removeIf(name -> name.equals(newest) || !keyIds.contains(keyIdOf(name)));
        while (kept.size() >= keep) {
            store.delete(INDEXES + '/' + kept.remove(0));
        }
        kept.add(newest);
        for (final String keyId : keyIds) {
            final List<String> users =
                    kept.stream().filter(name -> keyIdOf(name).equals(keyId)).toList();
            if (users.isEmpty() || master.dataKey(keyId).isPresent()) {
                deletePiecesExcept(keyId, users);
            }
        }
    }

    private void deletePiecesExcept(final String keyId, final List<String> backups)
            throws IOException {
        final Set<String> unused = new HashSet<>(store.list(piecesOf(keyId)).keySet());
        for (final String name : backups) {
            read(name).pieces().forEach(piece -> unused.remove(piece.id()));
        }
        for (final String id : unused) {
            store.delete(piecesOf(keyId) + '/' + id);
        }
    }

    @Override
    public void close() {
        store.close();
    }
}
