package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.message.ServerRequests.ChangeServer;
import io.berth.placement.message.ServerRequests.OfferServer;
import io.berth.placement.state.DeploymentTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Seats;
import io.berth.placement.state.ServerTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ServerAction;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.ServerLimits;
import java.util.List;

/**
 * Keeps the servers of functions, their health and their seats (rule 72). A seat counts in every
 * state, so a server never has more calls than slots. Seats start and stop on the function's timer,
 * at once for an operator or an offer, and as the {@link ServerSlots queue} needs them.
 */
public final class Servers {
    /** The pause after a failed start, and between searches for a worker. */
    private static final long RETRY_NS = 1_000_000_000L;

    /** After a failed start, seats stay where they are: that worker may not reach the server. */
    private static final long SETTLED_NS = 60_000_000_000L;

    private static final long FIRST_REST_NS = 2_000_000_000L;

    /** Each further report makes the rest four times as long, so the longest is 128 s. */
    private static final int MOST_REPORTS = 4;

    /** A worker repeats its report each second while the errors continue. */
    private static final long REPORT_LASTS_NS = 3_000_000_000L;

    /** Servers that can take one call in this time, all together, are worth booking. */
    private static final long BOOKED_INTERVAL_NS = 2_000_000L;

    /** The seats that a server without front ends has before any call. */
    private static final int FIRST_SEATS = 4;

    /** How long an idle seat beyond the wanted ones stays. */
    private static final long SPARE_NS = 60_000_000_000L;

    /** The interval of health checks, which a server misses while it has no seat. */
    private static final long CHECK_PAUSE_NS = 2_000_000_000L;

    /** Checks take at most one part in this many of a lent slot's time. */
    private static final int CHECK_SHARE = 20;

    private final PlacementCore core;
    private final PlacementState state;
    private final ServerTable servers;
    private final Seats seats;

    Servers(final PlacementCore core) {
        this.core = core;
        state = core.state;
        servers = state.servers;
        seats = state.seats;
    }

    // ---- operators and workers

    /** Applies an operator's command, and returns why it is rejected, or NONE. */
    public RejectReason change(final ChangeServer change) {
        final int function = core.functionService.find(change.tenant(), change.name());
        if (function == NONE) {
            return core.operators.reasonOf(function);
        }
        if (change.action() == ServerAction.ATTACH) {
            return attach(function, change);
        }
        if (isOutdated(function, change)) {
            return RejectReason.ALREADY_EXISTS;
        }
        if (change.action() == ServerAction.ATTACH_ADDRESS) {
            return core.pools.attachAddress(
                    function, change.address(), find(function, change.options()));
        }
        if (change.action() == ServerAction.RELEASE) {
            return release(function);
        }
        final int server = find(function, change.address());
        if (server == NONE) {
            return RejectReason.NO_SERVER;
        }
        if (servers.isName(server) && change.action() != ServerAction.DETACH) {
            return RejectReason.INVALID_ARGUMENT;
        }
        switch (change.action()) {
            case DRAIN -> servers.set(server, ServerTable.DRAINED, 1);
            case UNDRAIN -> servers.set(server, ServerTable.DRAINED, 0);
            case DETACH -> detachWithAddresses(function, server);
            default -> {
                return RejectReason.INVALID_ARGUMENT;
            }
        }
        servers.set(server, ServerTable.RESTS_UNTIL_NS, 0);
        tend(server, function);
        reviewResting(function);
        return RejectReason.NONE;
    }

    /**
     * While the leader has resolved a name, an operator may have given one of its addresses to
     * something else.
     */
    private boolean isOutdated(final int function, final ChangeServer change) {
        final int server = find(function, change.address());
        final boolean isForName =
                change.action() == ServerAction.ATTACH_ADDRESS
                        || change.action() == ServerAction.DETACH && !change.options().isEmpty();
        return isForName
                && server != NONE
                && servers.get(server, ServerTable.DETACHED) == 0
                && !servers.get(server, ServerTable.DNS_NAME).equals(change.options());
    }

    private void detachWithAddresses(final int function, final int server) {
        servers.set(server, ServerTable.DETACHED, 1);
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            if (one != server
                    && servers.get(one, ServerTable.DNS_NAME)
                            .equals(servers.get(server, ServerTable.ADDRESS))) {
                detach(one);
            }
        }
        core.pools.compareModels(function);
    }

    /** Takes a server out of service at once, and leaves its seats to the function's timer. */
    void detach(final int server) {
        servers.set(server, ServerTable.DETACHED, 1);
        servers.set(server, ServerTable.RESTS_UNTIL_NS, 0);
        review(server);
    }

    /**
     * Frees the slots of dead workers and silent front ends, on an operator's word that they are
     * idle.
     */
    private RejectReason release(final int function) {
        core.borrowers.endSilent(function);
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            for (int number = 0; number < ServerLimits.SEATS; number++) {
                final int seat = seats.at(one, number);
                if (seat != NONE
                        && state.sandboxes.get(seat, SandboxTable.STATE) == SandboxTable.LOST) {
                    core.sandboxes.releaseLost(seat, state.nowNs());
                }
            }
        }
        return RejectReason.NONE;
    }

    static boolean isAddress(final String address) {
        return Limits.isName(address, ServerLimits.ADDRESS_BYTES) && address.indexOf(' ') < 0;
    }

    private RejectReason attach(final int function, final ChangeServer change) {
        final int known = find(function, change.address());
        if (!isAddress(change.address())
                || known != NONE && !servers.get(known, ServerTable.DNS_NAME).isEmpty()
                || Limits.utf8Length(change.check()) > ServerLimits.CHECK_BYTES
                || Limits.utf8Length(change.options()) > ServerLimits.OPTIONS_BYTES) {
            return RejectReason.INVALID_ARGUMENT;
        }
        final RejectReason reason = put(function, change.address(), change.slots(), 0);
        final int server = find(function, change.address());
        if (reason != RejectReason.NONE) {
            return reason;
        }
        servers.set(server, ServerTable.RESTS_UNTIL_NS, 0);
        setCheck(
                server,
                change.options().isEmpty()
                        ? change.check()
                        : change.check() + ' ' + change.options());
        core.pools.compareModels(function);
        tend(server, function);
        return reason;
    }

    void setCheck(final int server, final String check) {
        if (!servers.get(server, ServerTable.CHECK).equals(check)) {
            // Only the command that starts a seat tells its worker these settings.
            servers.set(server, ServerTable.CHECK, check);
            dismissAll(server);
            core.loans.follow(server, true);
        }
    }

    /** Applies an offer. One that cannot be taken is dropped, because its worker repeats it. */
    public void offer(final int worker, final OfferServer offer) {
        if (offer.name().isEmpty()) {
            if (state.workers.get(worker, WorkerTable.FORWARDS) == 0) {
                state.workers.set(worker, WorkerTable.FORWARDS, 1);
                core.scheduler.capacityFreed(); // Partitions can now start here.
            }
            return;
        }
        final int function = core.functionService.find(offer.tenant(), offer.name());
        // A handler could not read the requests of routes that pass HTTP through.
        if (function != NONE && state.functions.get(function, FunctionTable.CODE).isEmpty()) {
            final String name = state.workers.get(worker, WorkerTable.NAME);
            if (put(function, name, offer.slots(), state.workerId(worker)) == RejectReason.NONE) {
                tend(find(function, name), function);
            }
        }
    }

    /** Creates or resizes a server. {@code offeredBy} is a worker's ID, or 0 for an operator. */
    RejectReason put(
            final int function, final String address, final int slots, final long offeredBy) {
        final int offered = offeredBy == 0 ? 0 : 1;
        final int known = find(function, address);
        if (!state.functions.hasServers(function)
                || !Limits.isIn(
                        slots,
                        1,
                        offered == 0 && hasPoolQueue(function)
                                ? ServerLimits.SLOTS
                                : ServerLimits.SEATS)
                || known != NONE && servers.get(known, ServerTable.OFFERED) != offered) {
            return RejectReason.INVALID_ARGUMENT;
        }
        if (known == NONE && (servers.isFull() || count(function) >= ServerLimits.PER_FUNCTION)) {
            return RejectReason.TOO_MANY_SANDBOXES;
        }
        final int server = known == NONE ? seats.addServer(function, address) : known;
        servers.set(server, ServerTable.OFFERED, offered);
        servers.setSlots(server, slots);
        servers.set(server, ServerTable.DETACHED, 0);
        if (offeredBy != 0) {
            servers.set(server, ServerTable.WORKER_ID, offeredBy);
        }

        return RejectReason.NONE;
    }

    int find(final int function, final String address) {
        int server = seats.firstServer(function);
        while (server != NONE && !servers.get(server, ServerTable.ADDRESS).equals(address)) {
            server = seats.nextServer(server);
        }
        return server;
    }

    int count(final int function) {
        int count = 0;
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            count++;
        }
        return count;
    }

    // ---- events of seats

    /** Detaches the servers of a function that is being deleted. */
    void detachAll(final int function) {
        if (state.pools.isPool(function)) {
            core.pools.replaceTeams(function, List.of());
        }
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            servers.set(one, ServerTable.DETACHED, 1);
            review(one);
        }
    }

    void started(final int seat, final long durationNs) {
        final int server = seats.serverOf(seat);
        servers.set(server, ServerTable.FAILING, 0);
        if (seats.isOnDemand(server)) {
            servers.set(server, ServerTable.CHECKED, 1);
            servers.set(server, ServerTable.SEAT_DUE_NS, 0);
            final long tookNs = Math.min(durationNs, state.settings.startTimeoutNs());
            servers.set(server, ServerTable.CHECK_PAUSE_NS, CHECK_SHARE * tookNs);
            core.loans.follow(server, false);
        }
        review(server);
    }

    void failed(final int seat) {
        final int server = seats.serverOf(seat);
        servers.set(server, ServerTable.FAILING, 1);
        servers.set(server, ServerTable.FAILED_AT_NS, state.nowNs());
        if (seats.isForwarded(seat)) {
            servers.set(server, ServerTable.WORKER_ID, 0);
        }
        servers.set(server, ServerTable.ERROR_REPORTS, 0);
        servers.set(server, ServerTable.CHECKED, 0);
        core.loans.follow(server, false);
        reviewResting(servers.get(server, ServerTable.FUNCTION));
    }

    /** Applies a worker's report that the seat's server returns only errors. */
    boolean errs(final int seat, final boolean hasRespondedWell) {
        if (!seats.isSeat(seat) || !seats.isForwarded(seat)) {
            return false;
        }
        errs(seats.serverOf(seat), seat, hasRespondedWell);
        return true;
    }

    /** Applies a report of errors. {@code seat} is -1 if it comes from a front end. */
    void errs(final int server, final int seat, final boolean hasRespondedWell) {
        final int function = servers.get(server, ServerTable.FUNCTION);
        if (!servers.isWanted(server) || servers.isResting(server)) {
            return;
        }
        if (!reportErrors(server, hasRespondedWell)) {
            reviewResting(function);
            return;
        }
        if (seat != NONE) {
            // This worker remembers the errors, so it reports the next one at once.
            prefer(seat);
            dismiss(seat);
        }
        tend(server, function);
    }

    /** Has the server's next seats start on the worker of this one. */
    private void prefer(final int seat) {
        servers.set(
                seats.serverOf(seat),
                ServerTable.WORKER_ID,
                state.workerId(state.sandboxes.get(seat, SandboxTable.WORKER)));
    }

    /** Lends no more slots of a server that a front end cannot reach, until a worker has. */
    void doubt(final int server) {
        if (servers.isServing(server)) {
            dismissAll(server);
            tend(server, servers.get(server, ServerTable.FUNCTION));
        }
    }

    private void dismissAll(final int server) {
        servers.set(server, ServerTable.CHECKED, 0);
        for (int number = 0; number < ServerLimits.SEATS; number++) {
            dismiss(seats.at(server, number));
        }
    }

    /** The seats of a cluster that is upgraded show which servers are healthy. */
    void onLevelRaised(final int before) {
        for (int one = 0; before < ServerLimits.POOL_LEVEL && one < servers.highWater(); one++) {
            if (servers.isLive(one) && seats.isOnDemand(one) && readySeats(one) > 0) {
                servers.set(one, ServerTable.CHECKED, 1 - servers.get(one, ServerTable.FAILING));
            }
        }
    }

    private int readySeats(final int server) {
        return servers.get(server, ServerTable.IDLE) + servers.get(server, ServerTable.BUSY);
    }

    /** Notes a grant of a seat. A server whose seats are all busy gets more ahead of need. */
    void granted(final int server, final long token) {
        takeTurn(server, token);
        if (seats.isOnDemand(server)
                && servers.get(server, ServerTable.IDLE) == 0
                && servers.room(server) > 0
                && servers.get(server, ServerTable.SEATED) < seatsWanted(server)) {
            review(server);
        }
    }

    void lent(final int server) {
        takeTurn(server, core.invocations.nextToken());
    }

    /** A server that was busy for a while gets no turns in return. */
    private void takeTurn(final int server, final long token) {
        servers.set(server, ServerTable.LAST_TOKEN, token);
        final int function = servers.get(server, ServerTable.FUNCTION);
        if (state.pools.isPool(function)) {
            final int pool = state.versions.deployment(function);
            final long turn =
                    Math.max(
                            servers.get(server, ServerTable.TURN),
                            state.deployments.get(pool, DeploymentTable.SERVER_TURN));
            state.deployments.set(pool, DeploymentTable.SERVER_TURN, turn);
            servers.set(
                    server, ServerTable.TURN, turn + ServerLimits.ROUND / servers.weight(server));
        }
    }

    /**
     * Decides what a slot that a front end has returned is needed for, before the queue gets it.
     */
    void returned(final int server) {
        if (!servers.isWanted(server)) {
            review(server);
        } else if (servers.get(server, ServerTable.SEATED) == 0) {
            if (!servers.hasCheckPath(server)) {
                pauseChecks(server); // The request has shown what a connection would.
            }
            if (seatsWanted(server) > 0) {
                tend(server, servers.get(server, ServerTable.FUNCTION));
            }
        }
    }

    /** Stops an idle seat, so that its slot can be lent. */
    void yieldSeat(final int seat) {
        // This worker knows how the previous checks went.
        prefer(seat);
        pauseChecks(seats.serverOf(seat));
        dismiss(seat);
    }

    private void pauseChecks(final int server) {
        final long pauseNs =
                Math.max(CHECK_PAUSE_NS, servers.get(server, ServerTable.CHECK_PAUSE_NS));
        servers.set(server, ServerTable.SEAT_DUE_NS, state.nowNs() + pauseNs);
    }

    /** Returns until when an idle seat is kept, or {@link Long#MAX_VALUE}. */
    long keptUntilNs(final int seat, final long idleSinceNs) {
        final int server = seats.serverOf(seat);
        return seats.isOnDemand(server) && readySeats(server) > Math.max(1, seatsWanted(server))
                ? idleSinceNs + SPARE_NS
                : Long.MAX_VALUE;
    }

    void removed(final int seat) {
        final int server = seats.serverOf(seat);
        review(server);
        seats.remove(seat);
        offerRoom(server);
    }

    /** Wakes the queue for a free slot, because no seat starts by itself that would do so. */
    private void offerRoom(final int server) {
        if (servers.isServing(server) && servers.room(server) > 0) {
            core.scheduler.mark(servers.get(server, ServerTable.FUNCTION));
        }
    }

    /** Moves a seat to the worker in the process of the client that keeps it busy (rule 71). */
    void moveTo(final int seat, final int worker) {
        final int server = seats.serverOf(seat);
        final long failedAtNs = servers.get(server, ServerTable.FAILED_AT_NS);
        if (seats.isForwarded(seat)
                && worker != NONE
                && worker != state.sandboxes.get(seat, SandboxTable.WORKER)
                && mayHost(worker, server)
                && (failedAtNs == 0 || state.nowNs() - failedAtNs >= SETTLED_NS)) {
            servers.set(server, ServerTable.WORKER_ID, state.workerId(worker));
            dismiss(seat);
        }
    }

    void review(final int server) {
        reviewAt(server, state.nowNs() + 1);
    }

    private void reviewAt(final int server, final long atNs) {
        servers.set(server, ServerTable.DUE, 1);
        core.scheduler.wakeAt(servers.get(server, ServerTable.FUNCTION), atNs);
    }

    /** Reviews the rests of a function that may have lost its last good server. */
    private void reviewResting(final int function) {
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            if (servers.isResting(one)) {
                review(one);
            }
        }
    }

    // ---- starts and stops

    /** Brings the seats of the function's servers in line with their slots. */
    void onTimer(final int function) {
        int server = seats.firstServer(function);
        while (server != NONE) {
            final int next = seats.nextServer(server);
            final long restsUntilNs = servers.get(server, ServerTable.RESTS_UNTIL_NS);
            if (servers.get(server, ServerTable.DUE) == 1
                    || restsUntilNs != 0 && state.nowNs() >= restsUntilNs) {
                tend(server, function);
            } else if (restsUntilNs != 0) {
                core.scheduler.wakeAt(function, restsUntilNs);
            }
            server = next;
        }
        core.functionService.retireIfEmpty(function);
    }

    private void tend(final int server, final int function) {
        if (!core.steps.areLeft()) {
            review(server);
            return;
        }
        core.steps.takeNodes(ServerLimits.SEATS);
        servers.set(server, ServerTable.DUE, 0);
        if (servers.isWanted(server) && hasLostItsWorker(server)) {
            servers.set(server, ServerTable.DETACHED, 1);
        }
        if (!servers.isWanted(server)) {
            // A server is drained to be restarted, so it needs a new check before it serves again.
            servers.set(server, ServerTable.CHECKED, 0);
        }
        endRestIfDue(server);
        if (servers.isResting(server)) {
            core.scheduler.wakeAt(function, servers.get(server, ServerTable.RESTS_UNTIL_NS));
        }
        core.loans.follow(server, false);
        offerRoom(server);
        final boolean isInService = servers.isWanted(server) && !servers.isResting(server);
        // With too many seats, all retire. One that stayed would take calls beside the others.
        final boolean hasTooMany =
                isInService
                        ? servers.room(server) < 0
                        : servers.get(server, ServerTable.SEATED) > 0;
        for (int number = 0; hasTooMany && number < ServerLimits.SEATS; number++) {
            if (dismiss(seats.at(server, number)) && !core.steps.areLeft()) {
                review(server);
                return;
            }
        }
        final int seated = servers.get(server, ServerTable.SEATED);
        final int wanted = isInService ? Math.max(seatsWanted(server), seatsWithProbe(server)) : 0;
        if (seated < wanted) {
            final long retryAtNs = startSeats(server, wanted);
            if (servers.get(server, ServerTable.SEATED) < wanted) {
                reviewAt(server, retryAtNs);
            }
        } else if (seated == 0 && isInService) {
            reviewAt(server, servers.get(server, ServerTable.SEAT_DUE_NS));
        } else if (seated + servers.get(server, ServerTable.LENT) == 0
                && servers.get(server, ServerTable.DETACHED) == 1) {
            core.loans.endAll(server);
            seats.removeServer(server);
        }
    }

    /** Returns how many seats a server in service should have, whatever waits in the queue. */
    private int seatsWanted(final int server) {
        if (!seats.isOnDemand(server)) {
            return servers.slots(server);
        }
        if (state.lending.first(servers.get(server, ServerTable.FUNCTION)) == NONE) {
            final int wanted = Math.max(FIRST_SEATS, 2 * servers.get(server, ServerTable.BUSY));
            return Math.min(wanted, Math.min(servers.slots(server), ServerLimits.SEATS));
        }
        final boolean isPaused =
                servers.get(server, ServerTable.CHECKED) == 1
                        && state.nowNs() < servers.get(server, ServerTable.SEAT_DUE_NS);
        return isPaused ? 0 : 1;
    }

    /** Only a start ends the doubt of a server's health, so one is due beside its other seats. */
    private int seatsWithProbe(final int server) {
        if (!seats.isOnDemand(server) || servers.get(server, ServerTable.CHECKED) == 1) {
            return 0;
        }
        final int started =
                servers.get(server, ServerTable.SEATED) - servers.get(server, ServerTable.STARTING);
        return Math.min(started + 1, Math.min(servers.slots(server), ServerLimits.SEATS));
    }

    private boolean hasLostItsWorker(final int server) {
        final int worker = state.findWorker(servers.get(server, ServerTable.WORKER_ID));
        return servers.get(server, ServerTable.OFFERED) == 1
                && (worker == NONE
                        || state.workers.get(worker, WorkerTable.STATE)
                                == WorkerState.DEAD.value());
    }

    /** Lets a seat finish its call and stop. Returns false if there is nothing to do. */
    private boolean dismiss(final int seat) {
        if (seat == NONE || state.sandboxes.get(seat, SandboxTable.RETIRING) == 1) {
            return false;
        }
        final int current = state.sandboxes.get(seat, SandboxTable.STATE);
        if (current > SandboxTable.BUSY) {
            return false;
        }
        core.shared.retire(seat);
        return true;
    }

    /** Starts missing seats, or one to probe a failing server. Returns when to try again. */
    private long startSeats(final int server, final int wanted) {
        final boolean isFailing = servers.get(server, ServerTable.FAILING) == 1;
        final long probeAtNs = servers.get(server, ServerTable.FAILED_AT_NS) + RETRY_NS;
        if (isFailing && state.nowNs() < probeAtNs) {
            return probeAtNs;
        }
        final int worker =
                isFailing && servers.get(server, ServerTable.STARTING) > 0
                        ? NONE
                        : chooseWorker(server);
        if (worker != NONE
                && servers.room(server) <= 0
                && servers.get(server, ServerTable.SEATED) == 0
                && servers.hasCheckPath(server)) {
            core.loans.recallOne(server);
        }
        for (int number = 0; worker != NONE && number < wanted; number++) {
            if (seats.at(server, number) == NONE
                    && servers.room(server) > 0
                    && servers.get(server, ServerTable.SEATED) < wanted
                    && mayHost(worker, server)) {
                core.sandboxes.startSeat(server, number, worker);
                if (!mayHost(worker, server)) {
                    // Calls may have waited for this worker, to avoid a suspect one (rule 59).
                    core.scheduler.capacityFreed();
                }
                if (isFailing) {
                    break;
                }
                if (!core.steps.areLeft()) {
                    return state.nowNs() + 1;
                }
            }
        }
        return state.nowNs() + RETRY_NS;
    }

    /** Starts one more seat in a free slot. Returns false if no worker can take it. */
    boolean addSeat(final int server) {
        final int worker = chooseWorker(server);
        int number = 0;
        while (worker != NONE && seats.at(server, number) != NONE) {
            number++;
        }
        if (worker != NONE) {
            core.sandboxes.startSeat(server, number, worker);
        }
        return worker != NONE;
    }

    private int chooseWorker(final int server) {
        final int named = state.findWorker(servers.get(server, ServerTable.WORKER_ID));
        if (named != NONE && mayHost(named, server)) {
            return named;
        }
        final int size =
                servers.get(server, ServerTable.OFFERED) == 1 ? 0 : state.candidates.size();
        final int first = size == 0 ? 0 : state.random.nextBelow(size);
        for (int i = 0; i < size; i++) {
            final int worker = state.candidates.get((first + i) % size);
            core.steps.takeNodes(1);
            if (mayHost(worker, server)) {
                return worker;
            }
        }
        return NONE;
    }

    private boolean mayHost(final int worker, final int server) {
        final WorkerTable workers = state.workers;
        final long labels = state.requiredLabels(servers.get(server, ServerTable.FUNCTION));
        return state.isInUse(worker)
                && servers.get(server, ServerTable.OFFERED)
                                + workers.get(worker, WorkerTable.FORWARDS)
                        > 0
                && (workers.get(worker, WorkerTable.LABELS) & labels) == labels
                && workers.get(worker, WorkerTable.SANDBOXES)
                        < workers.get(worker, WorkerTable.MAX_SANDBOXES)
                && !workers.isOverfull(worker)
                && !state.sandboxes.isFull();
    }

    /**
     * Returns what StartSandbox tells a seat's worker: the server's settings, if it is attached.
     */
    String codeOf(final int seat) {
        final int server = seats.serverOf(seat);
        return seats.isForwarded(seat) ? servers.code(server) : "";
    }

    /** Returns whether this is a seat whose start must prove that its server is healthy. */
    boolean isProbe(final int sandbox) {
        return seats.isSeat(sandbox)
                && seats.isOnDemand(seats.serverOf(sandbox))
                && servers.get(seats.serverOf(sandbox), ServerTable.CHECKED) == 0;
    }

    // ---- rests
    // A server that returns only errors is always idle, so it would get nearly all calls. It rests
    // only while another server does better.

    /** Counts a report of errors, and returns whether the server begins to rest. */
    boolean reportErrors(final int server, final boolean hasRespondedWell) {
        final int before = hasRespondedWell ? 0 : servers.get(server, ServerTable.ERROR_REPORTS);
        final int reports = Math.min(before + 1, MOST_REPORTS);
        servers.set(server, ServerTable.ERROR_REPORTS, reports);
        servers.set(server, ServerTable.FAILED_AT_NS, state.nowNs());
        if (!hasSubstitute(server, true)) {
            return false;
        }
        final long restNs = FIRST_REST_NS << 2 * (reports - 1);
        servers.set(server, ServerTable.RESTS_UNTIL_NS, state.nowNs() + restNs);
        return true;
    }

    /** Ends the server's rest if its time is over, or if no other server does better. */
    void endRestIfDue(final int server) {
        if (servers.isResting(server)
                && (state.nowNs() >= servers.get(server, ServerTable.RESTS_UNTIL_NS)
                        || !hasSubstitute(server, false))) {
            servers.set(server, ServerTable.RESTS_UNTIL_NS, 0);
        }
    }

    /** Returns whether another server with the same models works, optionally a checked one. */
    private boolean hasSubstitute(final int server, final boolean isChecked) {
        final String models = servers.get(server, ServerTable.MODELS);
        for (int one = state.seats.firstServer(servers.get(server, ServerTable.FUNCTION));
                one != NONE;
                one = state.seats.nextServer(one)) {
            core.steps.takeNodes(1);
            if (one != server
                    && works(one)
                    && hasAll(one, models)
                    && (!isChecked
                            || readySeats(one) + servers.get(one, ServerTable.CHECKED) > 0)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasAll(final int server, final String models) {
        boolean hasAll = !models.isEmpty() || servers.get(server, ServerTable.MODELS).isEmpty();
        for (int at = 0; hasAll && at < models.length(); ) {
            final int space = models.indexOf(' ', at);
            final int end = space < 0 ? models.length() : space;
            hasAll = servers.hasModel(server, models, at, end - at);
            at = end + 1;
        }
        return hasAll;
    }

    private boolean works(final int server) {
        final boolean keepsErring =
                servers.get(server, ServerTable.ERROR_REPORTS) > 1
                        && state.nowNs() - servers.get(server, ServerTable.FAILED_AT_NS)
                                < REPORT_LASTS_NS;
        return servers.isWanted(server)
                && servers.get(server, ServerTable.FAILING) == 0
                && !servers.isResting(server)
                && !keepsErring;
    }

    // ---- the servers of a function together

    /**
     * Returns whether the function's placements may be bookings. Slow servers gain nothing from
     * them, and a booking lets its client's calls overtake older calls of other clients.
     */
    boolean areWorthBooking(final int function) {
        final long averageNs = state.functions.get(function, FunctionTable.AVERAGE_RUN_NS);
        return core.bookings.mode(function) == BookingMode.ON
                || averageNs >= 0 && averageNs <= BOOKED_INTERVAL_NS * servingSlots(function);
    }

    /**
     * Returns whether calls wait for servers in order of arrival, limited only by the queue's size.
     */
    boolean hasPoolQueue(final int function) {
        return state.functions.hasServers(function)
                && state.level.isAtLeast(ServerLimits.POOL_LEVEL);
    }

    /** Returns whether a server has a call, or is not known to fail. */
    boolean mayServe(final int function) {
        return servingSlots(function) + slotsInService(function, true) > 0;
    }

    /** Returns the slots of the model's servers that are in service, and not known to fail. */
    int slotsWith(final int function, final String model) {
        int slots = 0;
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            if (servers.isWanted(one)
                    && servers.get(one, ServerTable.FAILING) == 0
                    && servers.hasModel(one, model)) {
                slots += servers.slots(one);
            }
        }
        return slots;
    }

    /** Returns the number of slots that can take a call or have one. */
    int servingSlots(final int function) {
        int slots =
                state.functions.get(function, FunctionTable.IDLE)
                        + state.functions.get(function, FunctionTable.BUSY);
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            slots += servers.isServing(one) ? Math.max(0, servers.slots(one) - readySeats(one)) : 0;
        }
        return slots;
    }

    /** Returns the slots of the servers that are in service, optionally only of healthy ones. */
    int slotsInService(final int function, final boolean onlyHealthy) {
        int slots = 0;
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            if (servers.isWanted(one)
                    && !(onlyHealthy && servers.get(one, ServerTable.FAILING) == 1)) {
                slots += servers.slots(one);
            }
        }
        return slots;
    }
}
