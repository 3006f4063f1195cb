package io.berth.ops.cluster;

import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.errors.UserError;
import io.berth.node.repair.LogEnd;
import io.berth.node.storage.EpochFiles;
import io.berth.ops.local.NodeFiles;
import io.berth.ops.local.PropertiesFile;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.agrona.IoUtil;

/**
 * The directory in which a resize collects the state of the former members. Each member adds one
 * subdirectory that never changes afterwards, so copies of the directory can be merged.
 */
final class ResizeTransfer {
    /** Small files next to a node's state that a new member also needs. */
    static final List<String> SIDE_FILES = List.of("known.keys", "sources-checked");

    private static final String MANIFEST = "member.properties";
    private static final String CHECKSUMS = "checksums.properties";

    private final Path directory;
    private final List<Part> parts = new ArrayList<>();

    /**
     * One old member's contribution to the transfer.
     *
     * @param members the IDs of all old members.
     * @param nodes the number of nodes after the resize.
     * @param token identifies the member's lock, so that a transfer is used only once.
     * @param restoredEpoch see {@link EpochFiles#restored}.
     */
    record Part(
            int node,
            List<Integer> members,
            int nodes,
            String token,
            LogEnd end,
            int restoredEpoch) {}

    /** Reads the directory, which need not exist yet. */
    ResizeTransfer(final Path directory) throws IOException {
        this.directory = directory.toAbsolutePath().normalize();
        if (Files.exists(directory)) {
            try (Stream<Path> all = Files.list(directory)) {
                for (final Path one : all.sorted().toList()) {
                    if (one.getFileName().toString().matches("member-\\d+")) {
                        parts.add(read(one));
                    }
                }
            }
        }
        parts.forEach(part -> requireSameResize(part.members(), part.nodes()));
    }

    Path directory() {
        return directory;
    }

    List<Part> parts() {
        return parts;
    }

    Optional<Part> partOf(final int node) {
        return parts.stream().filter(part -> part.node() == node).findFirst();
    }

    /** Returns the IDs of the old members, or an empty list until the first part is added. */
    List<Integer> members() {
        return parts.isEmpty() ? List.of() : parts.get(0).members();
    }

    /** Returns the former members that have not added their part. */
    List<Integer> missing() {
        return members().stream().filter(node -> partOf(node).isEmpty()).toList();
    }

    /** Returns whether every old member is locked, so that the old cluster can commit nothing. */
    boolean isComplete() {
        return !parts.isEmpty() && missing().isEmpty();
    }

    void requireSameResize(final List<Integer> members, final int nodes) {
        if (!parts.isEmpty() && (!members().equals(members) || parts.get(0).nodes() != nodes)) {
            throw new UserError(
                    ("%s belongs to a resize from %s to %s node(s). Finish that resize, or name a"
                                    + " new directory if it is finished")
                            .formatted(directory, members().size(), parts.get(0).nodes()));
        }
    }

    /** Adds a member's log if it is the most up to date so far, and any missing code files. */
    void add(final Part part, final Path data) throws IOException {
        final Path draft = directory.resolve("draft-" + part.node());
        IoUtil.delete(draft.toFile(), false);
        // Keep it private: the state holds environment variables and clients' resume secrets.
        Files.createDirectories(
                draft,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        if (!part.end().equals(LogEnd.NONE)
                && parts.stream().allMatch(other -> other.end().compareTo(part.end()) < 0)) {
            NodeFiles.copy(data, draft);
            for (final String name : SIDE_FILES) {
                if (Files.exists(data.resolve(name))) {
                    Files.copy(data.resolve(name), draft.resolve(name));
                }
            }
        } else {
            addMissingCode(data, draft);
        }
        for (final Path file : CodeStore.filesOf(draft)) {
            if (!CodeKey.isIntact(file)) {
                // Drop the damaged file, so that another member adds its copy.
                Files.delete(file);
            }
        }
        PropertiesFile.write(
                draft.resolve(MANIFEST),
                new TreeMap<>(
                        Map.of(
                                "node", "" + part.node(),
                                "members", join(part.members()),
                                "nodes", "" + part.nodes(),
                                "token", part.token(),
                                "term", "" + part.end().term(),
                                "position", "" + part.end().position(),
                                "restored.epoch", "" + part.restoredEpoch())));
        PropertiesFile.write(draft.resolve(CHECKSUMS), checksums(draft));
        DurableFiles.rename(draft, home(part));
        parts.add(part);
    }

    /** Adds code that the transfer lacks. Only a majority of the nodes stores each code file. */
    private void addMissingCode(final Path data, final Path draft) throws IOException {
        for (final Path file : CodeStore.filesOf(data)) {
            final Path name = data.relativize(file);
            if (parts.stream().noneMatch(other -> Files.exists(home(other).resolve(name)))) {
                Files.createDirectories(draft.resolve(name).getParent());
                Files.copy(file, draft.resolve(name));
            }
        }
    }

    /** Returns the part with the most up-to-date log. Needs intact logs from a majority. */
    Part greatest() {
        final long sound = parts.stream().filter(part -> !part.end().equals(LogEnd.NONE)).count();
        if (2 * sound <= members().size()) {
            throw new UserError(
                    ("only %s of %s node(s) have an intact Raft log,"
                                    + " so a resize could lose changes. Use 'berth cluster restore' instead, as resize.md describes")
                            .formatted(sound, members().size()));
        }
        return parts.stream()
                .filter(part -> NodeFiles.areIn(home(part)))
                .max(Comparator.comparing(Part::end))
                .orElseThrow(() -> damaged(directory, null));
    }

    Path home(final Part part) {
        return directory.resolve("member-" + part.node());
    }

    /** Checks that no file was lost or changed on the way from host to host. */
    void verify() throws IOException {
        for (final Part part : parts) {
            final Map<String, String> expected = PropertiesFile.read(home(part).resolve(CHECKSUMS));
            if (!expected.equals(checksums(home(part)))) {
                throw damaged(home(part), null);
            }
        }
    }

    /** Returns a token unique to this resize, which locks members during installation. */
    String jointToken() {
        return parts.stream().map(Part::token).sorted().collect(Collectors.joining("+"));
    }

    /** Returns whether a lock with this token was made by this resize. */
    boolean knows(final String token) {
        return isComplete() && jointToken().equals(token)
                || parts.stream().anyMatch(part -> part.token().equals(token));
    }

    static String join(final List<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    private static Map<String, String> checksums(final Path home) throws IOException {
        final Map<String, String> checksums = new TreeMap<>();
        try (Stream<Path> all = Files.walk(home)) {
            for (final Path file : all.filter(Files::isRegularFile).toList()) {
                if (!file.endsWith(CHECKSUMS)) {
                    final CRC32C crc = new CRC32C();
                    try (InputStream in = new CheckedInputStream(Files.newInputStream(file), crc)) {
                        in.transferTo(OutputStream.nullOutputStream());
                    }
                    checksums.put(
                            home.relativize(file).toString(), Long.toHexString(crc.getValue()));
                }
            }
        }
        return checksums;
    }

    private static Part read(final Path home) throws IOException {
        final Map<String, String> values = PropertiesFile.read(home.resolve(MANIFEST));
        try {
            return new Part(
                    Integer.parseInt(values.get("node")),
                    Arrays.stream(values.getOrDefault("members", "").split(","))
                            .map(Integer::valueOf)
                            .toList(),
                    Integer.parseInt(values.get("nodes")),
                    values.getOrDefault("token", ""),
                    new LogEnd(
                            Long.parseLong(values.get("term")),
                            Long.parseLong(values.get("position"))),
                    Integer.parseInt(values.get("restored.epoch")));
        } catch (final NumberFormatException ex) {
            throw damaged(home, ex);
        }
    }

    private static UserError damaged(final Path home, final Exception cause) {
        return new UserError(
                home + " is incomplete or damaged. Copy it again from the host that wrote it",
                cause);
    }
}
