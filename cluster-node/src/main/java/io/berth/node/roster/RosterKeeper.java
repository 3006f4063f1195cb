package io.berth.node.roster;

import io.berth.concurrent.Await;
import io.berth.concurrent.BackgroundThread;
import io.berth.concurrent.Throttle;
import io.berth.control.ControlRequest;
import io.berth.node.member.MemberList;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeStartException;
import io.berth.node.member.Roster;
import io.berth.node.member.RosterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A background thread that compares a member's roster with those of the others. It needs neither a
 * leader nor the Raft log.
 */
public final class RosterKeeper implements AutoCloseable {
    private static final long IDLE_MS = 10_000;
    private static final long BUSY_MS = 500;

    /** Anybody can cause an alert, so rounds are at least this far apart. */
    private static final long LEAST_PAUSE_MS = 250;

    /**
     * How long a healthy member gets to confirm a replacement. Suspending the leader would cause an
     * election.
     */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(5);

    private final NodeConfiguration configuration;
    private final MemberList members;
    private final Consumer<String> log;
    private final Runnable stop;
    private final Confirmations confirmations;
    private final Throttle warnings = new Throttle(TimeUnit.MINUTES.toNanos(1), System::nanoTime);
    private final BackgroundThread thread = new BackgroundThread("berth-roster", 0, this::run);
    private volatile boolean mayJoin;
    private Roster announced;
    private long announcedNs = System.nanoTime();

    /** {@code stop} ends the member's run once another host has replaced this one. */
    public RosterKeeper(
            final NodeConfiguration configuration,
            final Consumer<String> log,
            final Runnable stop) {
        this.configuration = configuration;
        this.log = log;
        this.stop = stop;
        members = configuration.memberList();
        announced = members.roster();
        confirmations = new Confirmations(configuration.nodeId(), configuration.memberIds());
    }

    /**
     * Starts the thread. A member without data then waits until it may take its predecessor's
     * place.
     */
    public void join(final BooleanSupplier isStopped) {
        requireNotReplaced();
        if (configuration.members().size() == 1) {
            return;
        }
        final Path file = configuration.nodeDir().resolve(RosterFile.NAME);
        final boolean isDamaged =
                Files.exists(file) && RosterFile.read(configuration.nodeDir()).roster().isEmpty();
        if (isDamaged) {
            log.accept("warning: " + file + " is damaged and is fetched again");
        }
        mayJoin = !isDamaged && Membership.hasData(configuration.nodeDir());
        thread.start();
        while (!Await.until(
                Duration.ofMillis(IDLE_MS),
                () -> mayJoin || members.isReplaced() || isStopped.getAsBoolean())) {
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted");
            }
            if (HostRoster.exists(configuration)) {
                log.accept(
                        "waits until a majority confirms which hosts were replaced (%s=%s): check that the others run, and that their TCP ports are open (%s)"
                                .formatted(
                                        MemberList.GENERATION,
                                        members.generation(),
                                        configuration.ingress()));
            }
        }
        requireNotReplaced();
    }

    /** Throws with the exit code after which a service manager does not restart the process. */
    public void requireNotReplaced() {
        if (members.isReplaced()) {
            throw NodeStartException.badConfiguration(
                    "this host was replaced: node %s is now another host at %s, so this one may never vote again. Leave it stopped, or delete Berth's settings and data before you reuse it"
                            .formatted(
                                    configuration.nodeId(),
                                    members.roster()
                                            .successors()
                                            .get(configuration.nodeId())
                                            .host()));
        }
    }

    /** Responds with this member's {@link RosterReport}. */
    public void serve(final ControlRequest request) throws IOException {
        final RosterFile state = members.state();
        if (!request.parameter(RosterReport.WEIGHT).isEmpty()
                && request.number(RosterReport.WEIGHT) > state.roster().weight()) {
            members.alert();
        }
        request.answer(
                new RosterReport(
                                configuration.nodeId(),
                                members.generation(),
                                configuration.ingress(),
                                state.roster(),
                                mayJoin ? state.enforced() : Roster.EMPTY)
                        .toFields());
    }

    private void run() {
        try {
            boolean isAlerted = false;
            while (!thread.isStopped()) {
                compare(isAlerted);
                if (members.isReplaced()) {
                    stop.run();
                    return;
                }
                final RosterFile state = members.state();
                final boolean isSettled =
                        mayJoin
                                && state.enforced().covers(state.roster())
                                && state.suspended().isEmpty();
                isAlerted =
                        !thread.pause(LEAST_PAUSE_MS)
                                && members.awaitAlert(isSettled ? IDLE_MS : BUSY_MS);
            }
        } catch (final InterruptedException ending) {
            Thread.currentThread().interrupt();
        }
    }

    private void compare(final boolean isAlerted) {
        final long askedNs = System.nanoTime();
        final List<RosterReport> reports = RosterReport.ofOthers(configuration);
        confirmations.add(reports);
        final Roster heard = RosterReport.merge(members.roster(), reports);
        final Roster trusted =
                members.node().map(node -> ofNodes(node, heard, isAlerted)).orElse(heard);
        try {
            synchronized (this) {
                // The member's next run may already own the file.
                if (!thread.isStopped()) {
                    members.adopt(trusted);
                    settle(members.state(), heard, askedNs);
                }
            }
        } catch (final IOException failure) {
            if (warnings.admits("")) {
                log.accept(
                        "warning: cannot save which hosts were replaced: " + failure.getMessage());
            }
        }
    }

    /**
     * The event store believes only nodes, because another host's member may keep its roster a
     * while after a restore.
     */
    private Roster ofNodes(
            final NodeConfiguration node, final Roster heard, final boolean isAlerted) {
        final Roster own = members.roster();
        final Roster local = own.merge(RosterFile.read(node.nodeDir()).roster());
        final boolean isUnexplained = !local.covers(heard) || isAlerted && own.covers(local);
        return isUnexplained ? RosterReport.merge(local, RosterReport.ofOthers(node)) : local;
    }

    private void settle(final RosterFile state, final Roster heard, final long askedNs)
            throws IOException {
        final Roster roster = state.roster();
        if (members.isReplaced()) {
            return;
        }
        announce(roster);
        if (state.enforced().covers(roster)) {
            enforce(roster, confirmations.stillMissing(roster, state.suspended()));
        } else if (confirmations.missing(roster).isEmpty()
                || confirmations.areMajority(roster) && askedNs - announcedNs >= GRACE_NS) {
            enforce(roster, confirmations.missing(roster));
        } else {
            // A member that was suspended for an earlier replacement may be needed for a majority.
            enforce(
                    state.enforced(),
                    confirmations.stillMissing(state.enforced(), state.suspended()));
            return;
        }
        if (roster.covers(heard)
                && confirmations.excludePredecessors(roster, members.generation())) {
            mayJoin = true;
        }
    }

    private void announce(final Roster roster) {
        roster.successors()
                .forEach(
                        (id, successor) -> {
                            if (successor.generation() > announced.generationOf(id)) {
                                announcedNs = System.nanoTime();
                                log.accept("node " + id + " has a new host at " + successor.host());
                            }
                        });
        announced = roster;
    }

    private void enforce(final Roster roster, final Set<Integer> suspended) throws IOException {
        final Set<Integer> before = members.state().suspended();
        members.enforce(roster, suspended);
        if (!before.equals(suspended)) {
            log.accept(
                    suspended.isEmpty()
                            ? "all nodes have confirmed which hosts were replaced"
                            : "nodes "
                                    + suspended
                                    + " have no vote until they confirm over TCP which hosts were replaced");
        }
    }

    @Override
    public synchronized void close() {
        thread.close();
        members.alert();
    }
}
