package io.berth.ops.cluster;

import io.berth.cluster.EntrySkip;
import io.berth.cluster.FailedEntry;
import io.berth.control.EventStoreAddress;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.FailedEntryFile;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeLocks;
import io.berth.node.member.NodeStartException;
import io.berth.node.member.SkipProperty;
import io.berth.node.roster.HostRoster;
import io.berth.node.storage.EpochFiles;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.install.MemberSettings;
import io.berth.ops.local.NodeFiles;
import io.berth.registry.restore.KeyCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs recovery steps for the node that a settings file describes, and for its event store member.
 * Each step changes only this host and prints the next step.
 */
public final class NodeHost {
    private static final Pattern SEEN =
            Pattern.compile("(\\d{1,4}(?:,\\d{1,4}){0,6})@(\\d{1,18}):([0-9a-f]{16})");
    private static final String START = "start all nodes (systemctl start berth-node)";

    private final Path file;
    private final NodeConfiguration node;
    private final Function<Path, NodeConfiguration> members;
    private final Consumer<String> lines;

    private interface Work<T> {
        T run() throws IOException;
    }

    public NodeHost(final Path file, final Consumer<String> lines) {
        this(file, lines, MemberSettings::load);
    }

    /** {@code members} loads the settings of an event store member. */
    NodeHost(
            final Path file,
            final Consumer<String> lines,
            final Function<Path, NodeConfiguration> members) {
        this.members = members;
        this.file = file.toAbsolutePath();
        this.lines = lines;
        try {
            node = NodeConfiguration.load(file);
        } catch (final NodeStartException ex) {
            if (ex.getMessage().contains(EventStoreTools.NODE_KEY)) {
                throw new UserError(
                        "--config takes the node's settings, and then covers its event store member too",
                        ex);
            }
            throw new UserError(ex.getMessage(), ex);
        }
    }

    /** Returns the cluster's addresses, the node's ID and its directory, for messages. */
    public String name() {
        return "%s, node %d in %s".formatted(node.ingress(), node.nodeId(), node.nodeDir());
    }

    /** Returns the file of the node's master key, which need not exist. */
    public Path masterKey() {
        return node.access().masterKey();
    }

    /** Copies the stopped node's log and archive, and returns the report. */
    public Map<String, Object> backup(final Path to) {
        final Optional<NodeConfiguration> member = memberIfAny();
        final Map<String, Object> report = backupNode(to);
        if (member.isEmpty() && knowsStore()) {
            throw new Failure(
                    "the backup has the node's state, but NO events or schedules, because %s does not exist: back up a host that has an event store member"
                            .formatted(MemberSettings.fileFor(file)));
        }
        if (member.isPresent() && hasStore(member.get())) {
            final NodeConfiguration own = member.get();
            EventBackup.add(
                    to,
                    target ->
                            whileStopped(
                                    own,
                                    () -> EventBackup.copy(own.nodeId(), own.nodeDir(), target)),
                    report,
                    lines);
            if (own.members().size() > 1) {
                lines.accept(
                        "the backup lacks any events that only the other members have received");
            }
        }
        return report;
    }

    /** Returns the settings of this host's member, and warns if a store exists without them. */
    private Optional<NodeConfiguration> member() {
        final Path settings = MemberSettings.fileFor(file);
        if (!Files.exists(settings) && knowsStore()) {
            lines.accept(
                    "warning: this command does NOT cover the cluster's event store, because "
                            + settings
                            + " does not exist");
        }
        return memberIfAny();
    }

    private Optional<NodeConfiguration> memberIfAny() {
        return Optional.of(MemberSettings.fileFor(file)).filter(Files::exists).map(members);
    }

    /** Settings alone prove nothing, as 'node init' writes them even if no member is ever run. */
    private boolean hasStore(final NodeConfiguration member) {
        return knowsStore() || NodeFiles.hasLog(member.nodeDir());
    }

    private boolean knowsStore() {
        return Files.exists(node.nodeDir().resolve(EventStoreAddress.FILE));
    }

    private Map<String, Object> backupNode(final Path to) {
        return whileStopped(
                () ->
                        ClusterBackup.take(
                                to,
                                target ->
                                        ClusterBackup.copy(
                                                node.ingress(),
                                                node.nodeId(),
                                                EpochFiles.used(node.nodeDir()),
                                                node.nodeDir(),
                                                target),
                                lines));
    }

    /**
     * Replaces the stopped node's state with a backup, and returns the report.
     *
     * @param revoked the words of {@link RevokeOption}.
     */
    public Map<String, Object> restore(
            final Path from, final EventRestore.Choice choice, final List<String> revoked) {
        final EventRestore events = new EventRestore(from, choice, lines);
        final Optional<NodeConfiguration> member = member();
        events.requireStore(member.isPresent(), "berth events init");
        events.requireConsent(member.stream().map(NodeConfiguration::nodeDir).toList());
        final String command =
                "restore --from "
                        + quoted(from.toAbsolutePath().normalize())
                        + events.options()
                        + (revoked.isEmpty()
                                ? ""
                                : " --revoke-keys " + quoted(String.join(",", revoked)));
        final Supplier<Map<String, Object>> restoreNode = () -> restoreNode(from, revoked, command);
        if (events.replacesStore()) {
            return whileStopped(
                    member.get(),
                    () -> restoreWithMember(restoreNode, command, events, member.get()));
        }
        // A running member would keep the replacements that the node forgets.
        final Map<String, Object> report =
                member.filter(HostRoster::exists)
                        .map(own -> whileStopped(own, restoreNode::get))
                        .orElseGet(restoreNode);
        if (member.isPresent() && hasStore(member.get())) {
            events.describe();
        }
        return report;
    }

    private Map<String, Object> restoreWithMember(
            final Supplier<Map<String, Object>> restoreNode,
            final String command,
            final EventRestore events,
            final NodeConfiguration member) {
        final Map<String, Object> report =
                events.isAlone() ? Map.of("member", member.nodeId()) : restoreNode.get();
        events.putInto(member.nodeDir());
        if (events.isAlone()) {
            onOtherHosts(command);
        }
        lines.accept("then: start all members of the event store (systemctl start berth-events)");
        events.describe();
        return report;
    }

    private Map<String, Object> restoreNode(
            final Path from, final List<String> revoked, final String command) {
        final StoredBackup backup = StoredBackup.in(from);
        backup.verify(lines);
        return whileStopped(
                () -> {
                    final int epoch = backup.epochAfter(EpochFiles.used(node.nodeDir()));
                    final KeyCheck keys =
                            new KeyCheck(
                                    backup.directory(), List.of(node.nodeDir()), Set.of(), revoked);
                    backup.putInto(node.nodeDir(), epoch, keys);
                    forgetReplacements();
                    lines.accept(
                            "node %d has the state of %s, of cluster %s; its previous state is in %s"
                                    .formatted(
                                            node.nodeId(),
                                            backup.manifest().takenAt(),
                                            backup.manifest().cluster(),
                                            node.nodeDir().resolve("replaced")));
                    keys.summary().ifPresent(lines);
                    onOtherHosts(command);
                    lines.accept("then: " + START);
                    lines.accept(
                            ("then, with the highest epoch that any host has printed:"
                                            + " berth cluster raise-epoch --epoch %d --ingress %s")
                                    .formatted(epoch, quoted(node.ingress())));
                    return Map.of("node", node.nodeId(), "heldFor", epoch);
                });
    }

    /**
     * Configures the stopped node to skip a log entry, once a majority is known to have stopped at
     * that entry with the same state (rule 32). The printed command carries the evidence onward.
     *
     * @param seen the evidence that the previous host printed, or null on the first host.
     */
    public Map<String, Object> skip(final long position, final String seen) {
        return whileStopped(
                () -> {
                    final FailedEntryFile own = new FailedEntryFile(node.nodeDir());
                    final SortedSet<Integer> stopped = new TreeSet<>();
                    final EntrySkip skip = agreed(position, seen, own.read().orElse(null), stopped);
                    final boolean isMajority = 2 * stopped.size() > node.memberIds().size();
                    final String command =
                            "skip-entry --position %d --seen %s@%s"
                                    .formatted(position, list(stopped.stream()), skip);
                    lines.accept(
                            "%d of %d nodes are known to have stopped at position %d with the same state"
                                    .formatted(stopped.size(), node.memberIds().size(), position));
                    if (isMajority) {
                        SkipEntryTool.addProperty(file, skip);
                        lines.accept(
                                "node %d will skip the entry: %s is set in %s"
                                        .formatted(node.nodeId(), SkipProperty.KEY, file));
                        onOtherHosts(command);
                        lines.accept("then: " + START);
                        lines.accept(
                                "then, to see that the digests are equal: berth cluster status --ingress "
                                        + quoted(node.ingress()));
                        lines.accept(
                                "then, so that the setting can be removed: berth cluster snapshot --ingress "
                                        + quoted(node.ingress()));
                    } else {
                        lines.accept("nothing is changed until that is a majority");
                        lines.accept(
                                "next, on the host of another node (%s): %s"
                                        .formatted(others(stopped), line(command)));
                    }
                    return Map.of(
                            "node",
                            node.nodeId(),
                            "position",
                            position,
                            "stopped",
                            stopped,
                            "leftOut",
                            isMajority);
                });
    }

    /** Checks this node's failure against {@code seen}; adds all such nodes to {@code stopped}. */
    private EntrySkip agreed(
            final long position,
            final String seen,
            final FailedEntry own,
            final Set<Integer> stopped) {
        final boolean stoppedThere = own != null && own.position() == position;
        if (stoppedThere) {
            stopped.add(node.nodeId());
            lines.accept("node %d stopped at: %s".formatted(node.nodeId(), own.entry()));
        }
        if (seen == null) {
            if (!stoppedThere) {
                throw new UserError(
                        own == null
                                ? "node %d has not stopped at a log entry: start on the host of a node that has"
                                        .formatted(node.nodeId())
                                : "node %d stopped at position %d, not at %d"
                                        .formatted(node.nodeId(), own.position(), position));
            }
            return own.skip();
        }
        final Matcher before = SEEN.matcher(seen.strip());
        final boolean isWhole = before.matches() && Long.parseLong(before.group(2)) == position;
        if (isWhole) {
            Arrays.stream(before.group(1).split(",")).map(Integer::valueOf).forEach(stopped::add);
        }
        if (!isWhole || !node.memberIds().containsAll(stopped)) {
            throw new UserError(
                    "--seen does not match this entry and cluster: copy the value that the previous host printed");
        }
        final long digest = Long.parseUnsignedLong(before.group(3), 16);
        if (stoppedThere && own.digestBefore() != digest) {
            throw SkipEntryTool.differing(position);
        }
        return EntrySkip.at(position, digest);
    }

    /** Performs this host's pending resize step and returns the report. */
    public Map<String, Object> resize(final int nodes, final Path transfer) {
        final HostResize resize = new HostResize(node, nodes, lines);
        final boolean isCarried = Files.exists(transfer.resolve(EventBackup.DIRECTORY));
        final Optional<NodeConfiguration> member =
                member().filter(own -> isCarried || hasStore(own));
        if (member.isPresent()) {
            return whileStopped(
                    () ->
                            whileStopped(
                                    member.get(),
                                    () -> resizing(() -> resize.step(transfer, member.get()))));
        }
        if (isCarried) {
            throw new UserError(
                    "this resize includes the event store, but this host has no member: run 'berth events init' first");
        }
        return whileStopped(() -> resizing(() -> resize.step(transfer)));
    }

    /** A step that is refused, or that was finished long ago, leaves the replacements alone. */
    private <T> T resizing(final Work<T> step) throws IOException {
        final Path lock = node.nodeDir().resolve(Membership.RESIZE_LOCK);
        final Optional<List<Integer>> before = Membership.recorded(node.nodeDir());
        final T report = step.run();
        if (Files.exists(lock) || !before.equals(Membership.recorded(node.nodeDir()))) {
            forgetReplacements();
        }
        return report;
    }

    private void forgetReplacements() throws IOException {
        final Path ofMember = MemberSettings.fileFor(file);
        final Optional<NodeConfiguration> member = memberIfAny().filter(HostRoster::exists);
        if (member.isPresent()) {
            HostRoster.dissolve(ofMember, member.get());
        }
        if (HostRoster.exists(node)) {
            HostRoster.dissolve(file, node);
            lines.accept(
                    "%s now lists the nodes' current addresses, %s; keep all replaced hosts off"
                            .formatted(file, node.ingress()));
        }
    }

    private <T> T whileStopped(final Work<T> work) {
        return whileStopped(node, work);
    }

    private <T> T whileStopped(final NodeConfiguration process, final Work<T> work) {
        try (NodeLocks lock = NodeLocks.ofData(process.nodeDir())) {
            try {
                return work.run();
            } finally {
                NodeFiles.giveToOwner(process.nodeDir());
            }
        } catch (final NodeStartException ex) {
            throw new UserError(
                    ex.getMessage()
                            + (process == node
                                    ? "; stop the node first (systemctl stop berth-node),"
                                    : "; stop the event store member first (systemctl stop berth-events),")
                            + " and run this command as its user or as root",
                    ex);
        } catch (final IOException ex) {
            throw new UserError(
                    "cannot change " + process.nodeDir() + ": " + Errors.reason(ex), ex);
        }
    }

    private void onOtherHosts(final String command) {
        if (node.memberIds().size() > 1) {
            lines.accept(
                    "next, on the host of each other node (%s) where you have not done this yet: %s"
                            .formatted(others(Set.of(node.nodeId())), line(command)));
        }
    }

    private String line(final String command) {
        return "berth cluster " + command + " --config " + quoted(file);
    }

    private String others(final Set<Integer> known) {
        return list(node.memberIds().stream().filter(id -> !known.contains(id)));
    }

    private static String list(final Stream<Integer> ids) {
        return ids.map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Quotes the text as one shell word. */
    private static String quoted(final Object word) {
        final String text = word.toString();
        return text.matches("[\\w/.,:=@-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
