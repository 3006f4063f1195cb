package io.berth.simulation.reference;

import static io.berth.simulation.reference.RoutingModel.require;

import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.ServerAction;
import io.berth.schemas.protocol.WorkerState;
import io.berth.simulation.check.KnownFleet;
import io.berth.simulation.check.KnownLimits;
import io.berth.simulation.check.Step;
import io.berth.simulation.model.Call;
import io.berth.simulation.view.HeldSlot;
import io.berth.simulation.view.LiveServer;
import io.berth.simulation.view.LiveWorker;
import io.berth.simulation.view.StateView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The servers that operators and workers have named, and what rule 72 says about their seats. */
final class NaiveServers {
    private record Key(long functionId, String address) {}

    private static final class Server {
        private boolean isOffered;
        private long offeredBy;
        private int slots;
        private boolean isDrained;
        private boolean isDetached;
        private long lastToken;
    }

    private final KnownLimits limits;
    private final KnownFleet fleet;
    private final Map<Key, Server> servers = new HashMap<>();

    /** The last welcome of each worker, by its ID. */
    private final Map<Long, Call> welcomes = new HashMap<>();

    private final Set<Long> forwarders = new HashSet<>();

    /** When each held token of an attached server lost its worker. */
    private final Map<Long, Long> lostNs = new HashMap<>();

    NaiveServers(final KnownLimits limits, final KnownFleet fleet) {
        this.limits = limits;
        this.fleet = fleet;
    }

    void onStep(final Step step) {
        step.said("workerWelcome").forEach(one -> welcomes.put(one.number("workerId"), one));
        if (step.is("changeServer")) {
            change(step);
        } else if (step.is("offerServer")) {
            offer(step);
        }
        final Map<Key, Server> left = new HashMap<>(servers);
        for (final LiveServer live : step.after().routing().servers()) {
            final Server server = left.remove(keyOf(live));
            require(
                    server != null
                            && server.slots == live.slots()
                            && server.isOffered == live.isOffered(),
                    "a server is as it was named",
                    live);
            // A dead worker's server is detached at some time before its last seat is gone.
            server.isDetached |=
                    limits.function(live.functionId()).isDeleted()
                            || hasLostItsWorker(server, step) && !live.isWanted();
            require(
                    live.isWanted() == isWanted(server),
                    "a server is in service unless it is drained or detached",
                    live);
            checkNewSeats(live, server, step);
        }
        left.forEach(
                (key, server) ->
                        require(
                                mayGo(key, server, step),
                                "a server stays until it is detached",
                                key));
        servers.keySet().removeAll(left.keySet());
        checkGrants(step);
        checkLost(step);
    }

    private static Key keyOf(final LiveServer live) {
        return new Key(live.functionId(), live.address());
    }

    private static boolean isWanted(final Server server) {
        return !server.isDrained && !server.isDetached;
    }

    private boolean mayGo(final Key key, final Server server, final Step step) {
        return server.isDetached
                || limits.function(key.functionId).isDeleted()
                || hasLostItsWorker(server, step);
    }

    private static boolean hasLostItsWorker(final Server server, final Step step) {
        final LiveWorker worker = step.after().workers().get(server.offeredBy);
        return server.isOffered
                && !server.isDrained
                && (worker == null || worker.state() == WorkerState.DEAD);
    }

    private void change(final Step step) {
        final Call change = step.command();
        final KnownLimits.Function function =
                limits.find(change.argument("tenant"), change.argument("name"));
        final RejectReason reason = step.adminResult().argument("reason");
        if (function == null) {
            require(reason == RejectReason.UNKNOWN_FUNCTION, "a server needs a function", change);
            return;
        }
        final Key key = new Key(function.id, change.argument("address"));
        final ServerAction action = change.argument("action");
        final Server server = servers.get(key);
        if (action == ServerAction.ATTACH) {
            require(reason == RejectReason.NONE, "a server can be attached", change);
            put(key, change, 0);
        } else if (reason != RejectReason.NONE) {
            // The server's last seat may have gone earlier in this entry.
            require(
                    reason == RejectReason.NO_SERVER
                            && (server == null || mayGo(key, server, step)),
                    "a known server can be changed",
                    change);
        } else {
            require(server != null, "an unknown server cannot be changed", change);
            server.isDetached |=
                    action == ServerAction.DETACH
                            || hasLostItsWorker(server, step)
                                    && !isListedAsWanted(key, step.after())
                                    && action == ServerAction.UNDRAIN;
            server.isDrained =
                    action == ServerAction.DETACH ? server.isDrained : action == ServerAction.DRAIN;
        }
    }

    private static boolean isListedAsWanted(final Key key, final StateView state) {
        return state.routing().servers().stream()
                .anyMatch(one -> keyOf(one).equals(key) && one.isWanted());
    }

    private void offer(final Step step) {
        final Call offer = step.command();
        final LiveWorker worker = step.after().workers().get(offer.number("workerId"));
        final Call welcome = welcomes.get(offer.number("workerId"));
        if (worker == null
                || worker.state() != WorkerState.ACTIVE && worker.state() != WorkerState.DRAINING
                || welcome.number("sessionId") != offer.number("sessionId")
                || welcome.number("registrationEpoch") != offer.number("registrationEpoch")) {
            return;
        }
        final KnownLimits.Function function =
                limits.find(offer.argument("tenant"), offer.argument("name"));
        if (offer.<String>argument("name").isEmpty()) {
            forwarders.add(worker.workerId());
        } else if (function != null) {
            put(new Key(function.id, worker.name()), offer, worker.workerId());
        }
    }

    private void put(final Key key, final Call command, final long offeredBy) {
        final Server server = servers.computeIfAbsent(key, any -> new Server());
        server.isOffered = offeredBy != 0;
        server.offeredBy = offeredBy;
        server.slots = (int) command.number("slots");
        server.isDetached = false;
    }

    private void checkNewSeats(final LiveServer live, final Server server, final Step step) {
        for (final long seat : live.seats()) {
            // The timer may have started a seat before the entry's command took effect.
            if (!step.before().sandboxes().containsKey(seat)
                    && step.after().sandboxes().get(seat).isUsable()
                    && !step.is("deleteFunction")) {
                require(
                        isWanted(server) && live.seats().size() <= server.slots,
                        "a seat starts only for a free slot",
                        live);
                require(
                        hosts(step.after().sandboxes().get(seat).workerId(), server),
                        "a seat starts on a worker that has offered to take it",
                        live);
            }
        }
    }

    boolean hasOfferedToForward(final long workerId) {
        return forwarders.contains(workerId);
    }

    private boolean hosts(final long workerId, final Server server) {
        return server.isOffered ? workerId == server.offeredBy : forwarders.contains(workerId);
    }

    private void checkGrants(final Step step) {
        final List<HeldSlot> granted =
                step.after().held().values().stream()
                        .filter(slot -> !step.before().held().containsKey(slot.token()))
                        .toList();
        for (final HeldSlot slot : granted) {
            final LiveServer live = step.after().routing().serverOf(slot.sandboxId());
            require(
                    live
                            != null
                            == (limits.function(slot.functionId()).settings().kind()
                                    == SandboxKind.SERVER),
                    "only a function with servers has seats",
                    slot);
            if (live != null) {
                final long held =
                        step.after().held().values().stream()
                                .filter(one -> live.seats().contains(one.sandboxId()))
                                .count();
                require(
                        live.isWanted() && held <= live.slots(),
                        "a call gets a free slot of a server in service",
                        live);
                if (granted.size() == 1
                        && !(step.is("invoke") && step.command().number("homeId") != 0)) {
                    checkChoice(live, step);
                }
                servers.get(keyOf(live)).lastToken = slot.token();
            }
        }
    }

    private void checkLost(final Step step) {
        for (final HeldSlot slot : step.before().held().values()) {
            final LiveServer live = step.before().routing().serverOf(slot.sandboxId());
            final LiveWorker worker = step.after().workers().get(slot.workerId());
            if (live != null
                    && !live.isOffered()
                    && (worker == null || worker.state() == WorkerState.DEAD)) {
                final long sinceNs =
                        step.nowNs() - lostNs.computeIfAbsent(slot.token(), token -> step.nowNs());
                require(
                        step.after().held().containsKey(slot.token())
                                || sinceNs >= limits.shortestTimeoutNs(slot.functionId()),
                        "a dead worker's request keeps its slot for the timeout",
                        slot);
            }
        }
        lostNs.keySet().retainAll(step.after().held().keySet());
    }

    private void checkChoice(final LiveServer chosen, final Step step) {
        final double share = (busy(chosen, step) - 1.0) / chosen.slots();
        for (final LiveServer other : step.after().routing().servers()) {
            if (other != chosen
                    && other.functionId() == chosen.functionId()
                    && other.seats().stream()
                            .anyMatch(seat -> RoutingModel.staysFree(seat, step, limits, fleet))) {
                final double otherShare = (double) busy(other, step) / other.slots();
                require(
                        share < otherShare
                                || share == otherShare
                                        && servers.get(keyOf(chosen)).lastToken
                                                <= servers.get(keyOf(other)).lastToken,
                        "the least busy server gets a call, and equal ones take turns",
                        List.of(chosen, other));
            }
        }
    }

    private static long busy(final LiveServer live, final Step step) {
        return live.seats().stream()
                .filter(seat -> step.after().sandboxes().get(seat).state() == SandboxState.BUSY)
                .count();
    }

    String missingSeats(final StateView state) {
        for (final LiveServer live : state.routing().servers()) {
            final Server server = servers.get(keyOf(live));
            final String labels = limits.function(live.functionId()).settings().labels();
            final boolean hasRoom =
                    state.sandboxes().size() < limits.cell().maxSandboxes()
                            && state.workers().values().stream()
                                    .anyMatch(
                                            worker ->
                                                    worker.isActive()
                                                            && hosts(worker.workerId(), server)
                                                            && fleet.mayTakeNew(worker)
                                                            && fleet.carries(worker, labels)
                                                            && worker.sandboxes()
                                                                    < worker.maxSandboxes());
            final int wanted = isWanted(server) ? server.slots : 0;
            if (server.isDetached
                    || live.seats().size() > wanted
                    || live.seats().size() < wanted && hasRoom) {
                return live.toString();
            }
        }
        return null;
    }
}
