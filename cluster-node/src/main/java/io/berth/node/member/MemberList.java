package io.berth.node.member;

import io.berth.config.KnownNodes;
import io.berth.config.ProcessProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The current members of a Raft group: those in the settings, corrected by the {@link Roster}.
 * Thread-safe.
 */
public final class MemberList {
    /** The setting that tells a host from the one it has replaced, even after it loses its data. */
    public static final String GENERATION = "berth.node.generation";

    private final int self;
    private final List<MemberEndpoints> configured;
    private final Path settings;
    private final Path nodeDir;
    private final int generation;
    private final Set<String> formerLists = new HashSet<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Semaphore alerts = new Semaphore(0);
    private volatile NodeConfiguration node;
    private volatile RosterFile state;
    private volatile List<MemberEndpoints> current;

    private MemberList(
            final int self,
            final List<MemberEndpoints> configured,
            final Path settings,
            final Path nodeDir,
            final int generation) {
        this.self = self;
        this.settings = settings;
        this.configured = configured;
        this.nodeDir = nodeDir;
        this.generation = generation;
        state = RosterFile.read(nodeDir);
        current = moved(state.roster());
    }

    static MemberList read(
            final ProcessProperties properties,
            final int self,
            final List<MemberEndpoints> configured,
            final Path nodeDir) {
        return new MemberList(
                self,
                configured,
                properties.source(),
                nodeDir,
                properties.number(GENERATION, 0, 0, Integer.MAX_VALUE));
    }

    /** Makes an event store member share the generation and the roster of the node on its host. */
    public synchronized void follow(final NodeConfiguration ofHost) {
        node = ofHost;
        publish(state.with(ofHost.memberList().roster()));
    }

    /** Returns the file from which the members were read. */
    public Path settings() {
        return settings;
    }

    /** Returns the node that an event store member follows. */
    public Optional<NodeConfiguration> node() {
        return Optional.ofNullable(node);
    }

    /** Returns the same object until an address changes. This member's own address never does. */
    public List<MemberEndpoints> current() {
        return current;
    }

    public RosterFile state() {
        return state;
    }

    public Roster roster() {
        return state.roster();
    }

    /** Returns this host's generation. */
    public int generation() {
        return node == null ? generation : node.memberList().generation;
    }

    public boolean isReplaced() {
        return roster().generationOf(self) > generation();
    }

    /** Adds the replacements of another roster. They take effect once they are on disk. */
    public synchronized void adopt(final Roster more) throws IOException {
        if (!roster().covers(more)) {
            store(state.with(more));
            alert();
        }
    }

    /** Records that all members except the suspended ones know of these replacements. */
    public synchronized void enforce(final Roster enforced, final Set<Integer> suspended)
            throws IOException {
        final RosterFile next = new RosterFile(roster(), enforced, Set.copyOf(suspended));
        if (!next.equals(state)) {
            store(next);
        }
    }

    /** Adds a task that runs after an address has changed. It must not throw. */
    public void onMove(final Runnable listener) {
        listeners.add(listener);
    }

    /** Reports that the members' rosters may differ. Does not block. */
    public void alert() {
        if (alerts.availablePermits() == 0) {
            alerts.release();
        }
    }

    /** Returns whether {@link #alert} was called before the timeout. */
    public boolean awaitAlert(final long timeoutMs) throws InterruptedException {
        return alerts.tryAcquire(timeoutMs, TimeUnit.MILLISECONDS);
    }

    private void store(final RosterFile next) throws IOException {
        next.write(nodeDir);
        publish(next);
    }

    private synchronized void publish(final RosterFile next) {
        state = next;
        final List<MemberEndpoints> members = moved(next.roster());
        if (!members.equals(current)) {
            // The clients in this process were created with one of the former lists.
            formerLists.add(MemberEndpoints.ingressEndpoints(current));
            current = members;
            formerLists.forEach(
                    former ->
                            KnownNodes.of(former).learn(MemberEndpoints.ingressEndpoints(members)));
            listeners.forEach(Runnable::run);
        }
        if (node != null) {
            node.memberList().publish(node.memberList().state.with(next.roster()));
        }
    }

    private List<MemberEndpoints> moved(final Roster roster) {
        return configured.stream()
                .map(member -> member.id() == self ? member : roster.applyTo(member))
                .toList();
    }
}
