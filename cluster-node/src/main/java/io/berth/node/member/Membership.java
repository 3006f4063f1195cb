package io.berth.node.member;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.aeron.cluster.RecordingLog;
import io.berth.code.FileTrees;
import io.berth.config.SettingsFile;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Records the members with which a node's log was written, and refuses to start with a different
 * member count. Nodes that disagree on the count could form two majorities.
 */
public final class Membership {
    /** A lock file that exists from the start of a resize until the node has the new state. */
    public static final String RESIZE_LOCK = "resizing";

    /** The member list's file. Backups omit mark files, so a restore may change the members. */
    private static final String RECORD = "cluster/members-mark.dat";

    private Membership() {}

    /** Throws if a resize is unfinished or the configured member count differs from the record. */
    public static void check(final NodeConfiguration configuration, final Consumer<String> log) {
        final Path nodeDir = configuration.nodeDir();
        if (Files.exists(nodeDir.resolve(RESIZE_LOCK))) {
            throw NodeStartException.badConfiguration(
                    "this node is locked by 'berth cluster resize': run that command again to"
                            + " finish the resize. If the resize has removed this node, leave it"
                            + " stopped");
        }
        final Optional<List<Integer>> recorded = recorded(nodeDir);
        if (recorded.isEmpty() && Files.exists(nodeDir.resolve(RECORD))) {
            log.accept("warning: " + nodeDir.resolve(RECORD) + " is damaged and is written again");
        }
        if (recorded.isPresent() && hasData(nodeDir)) {
            requireCount(configuration, recorded.get().size());
        }
    }

    /** Throws if the configuration does not list exactly {@code count} members. */
    public static void requireCount(final NodeConfiguration configuration, final int count) {
        if (configuration.members().size() != count) {
            throw NodeStartException.badConfiguration(
                    ("%s lists %s node(s), but the cluster has %s. Restore the previous list, or"
                                    + " change the number of nodes with 'berth cluster resize'")
                            .formatted(MemberEndpoints.KEY, configuration.members().size(), count));
        }
    }

    /** Records the configured members before the node votes. */
    public static void record(final NodeConfiguration configuration) {
        try {
            record(configuration.nodeDir(), configuration.memberIds());
        } catch (final IOException failure) {
            throw NodeStartException.badEnvironment(
                    configuration.nodeDir().resolve(RECORD)
                            + " can't be written: "
                            + FileTrees.reason(failure));
        }
    }

    /**
     * Makes the only node start with more members from now on. After a crash in between, it has no
     * record, and starts with whichever list its settings have.
     */
    public static void grow(final NodeConfiguration only, final List<MemberEndpoints> members)
            throws IOException {
        DurableFiles.delete(only.nodeDir().resolve(RECORD));
        SettingsFile.set(
                only.memberList().settings(), MemberEndpoints.KEY, MemberEndpoints.format(members));
    }

    /** Records the members that the data in a node's directory belongs to from now on. */
    public static void record(final Path nodeDir, final List<Integer> ids) throws IOException {
        final List<Integer> sorted = ids.stream().sorted().toList();
        if (!recorded(nodeDir).equals(Optional.of(sorted))) {
            final String text =
                    sorted.stream().map(String::valueOf).collect(Collectors.joining(","));
            final Path file = nodeDir.resolve(RECORD);
            DurableFiles.createDirectories(file.getParent());
            DurableFiles.write(file, (text + " " + checksum(text) + "\n").getBytes(ISO_8859_1));
        }
    }

    /**
     * Returns the ids of the recorded members in ascending order. The result is empty before the
     * first start with a record, after a restore, and if the record is damaged.
     */
    public static Optional<List<Integer>> recorded(final Path nodeDir) {
        try {
            final String[] words =
                    Files.readString(nodeDir.resolve(RECORD), ISO_8859_1).strip().split(" ");
            return words.length == 2 && words[1].equals(checksum(words[0]))
                    ? Optional.of(Arrays.stream(words[0].split(",")).map(Integer::valueOf).toList())
                    : Optional.empty();
        } catch (final IOException | NumberFormatException unreadable) {
            return Optional.empty();
        }
    }

    private static String checksum(final String text) {
        final CRC32C crc = new CRC32C();
        crc.update(text.getBytes(ISO_8859_1));
        return Long.toHexString(crc.getValue());
    }

    /** Returns whether the node has an archive and at least one recorded leadership term. */
    public static boolean hasData(final Path nodeDir) {
        final Path terms = nodeDir.resolve("cluster").resolve(RecordingLog.RECORDING_LOG_FILE_NAME);
        return terms.toFile().length() > 0
                && Files.exists(nodeDir.resolve("archive").resolve("archive.catalog"));
    }

    /** Returns where the settings of a node's event store member are, whether they exist or not. */
    public static Path eventStoreSettings(final Path nodeFile) {
        final String name = nodeFile.getFileName().toString().replaceFirst("\\.properties$", "");
        return nodeFile.resolveSibling(
                (name.equals("node") ? "" : name + '-') + "events.properties");
    }
}
