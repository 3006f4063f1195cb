package io.berth.client.loans;

import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.LoanProtocol;
import io.berth.client.protocol.Rejection;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.LoanDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ServerReport;
import io.berth.wire.ServerLimits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.agrona.collections.Long2ObjectHashMap;

/** The loans and the waiting requests of one lane. {@link Borrowing}'s lock guards it. */
final class Borrower {
    static final long NEVER = Long.MAX_VALUE;
    private static final long PULSE_NS = 250_000_000L;

    /** While nobody else waits, the length of the queue concerns only its limit and operators. */
    private static final long QUEUE_REPORT_NS = 25_000_000L;

    /** How long a contended slot serves brief requests, and how long a surplus one stays idle. */
    static final long TURN_NS = 5_000_000L;

    /** The longest turn of a client with a backlog. */
    private static final long LONGEST_TURN_NS = 100_000_000L;

    /** The pause between the messages for brief requests, and after one that was not taken. */
    private static final long PACE_NS = 500_000L;

    private static final long ROTATION_NS = 50_000_000L;

    private static final long UNLENT_NS = 5_000_000_000L;
    private static final long RETRY_AFTER_NS = 100_000_000L;

    final PoolLane lane;
    final long handle;
    final List<LentServer> servers = new ArrayList<>();
    final SlotReserve reserve = new SlotReserve(this);
    final HomeWaits homes = new HomeWaits(this);

    /** The requests that have tickets, the oldest first. */
    final Set<SlotRequest> waiting = new LinkedHashSet<>();

    long id;
    long functionId;
    long ticketsSeen;
    long passed;
    long failed;
    long busyNs;
    boolean mayWait;
    boolean knowsServers;
    long dueNs = NEVER;
    volatile long timeoutNs;
    volatile long fenceNs = Long.MIN_VALUE;

    private final Borrowing owner;
    private final KeyedRequests keyed = new KeyedRequests(this);
    private final Long2ObjectHashMap<LentServer> byId = new Long2ObjectHashMap<>();
    private final List<LentServer> listed = new ArrayList<>();

    /** A stamp is the time since this one, so that it tells when its message was sent. */
    private long originNs;

    long sentStamp;
    private long acknowledged;

    /** The stamp of the last message that asked for slots, which a later one must have ended. */
    private long askedStamp = -1;

    /** Loans may be missing until a message with this stamp is acknowledged; else 0. */
    private long lacksUntil = 1;

    private long leaseEndNs = Long.MIN_VALUE;
    private long sendAtNs = NEVER;

    private long queueTimeoutNs;

    private long uses;
    private long turn;

    /** The granted tickets whose slots have not reached a request yet. */
    private long credit;

    volatile boolean keeps;
    private boolean hasTickets;
    private boolean isBrief;
    private boolean isGone;
    private RejectReason cause = RejectReason.NO_SERVER;
    private long limitCurrent;
    private long limitAllowed;

    Borrower(final Borrowing owner, final PoolLane lane, final long handle) {
        this.owner = owner;
        this.lane = lane;
        this.handle = handle;
    }

    // ---- requests

    LentServer take(final SlotRequest request, final long nowNs) {
        mayWait = request.mayWait;
        final LentServer server =
                request.keyHash == 0 ? takeAny(request, nowNs) : keyed.place(request, nowNs);
        if (server != null) {
            occupy(server, nowNs);
        }
        return server;
    }

    /**
     * Returns the preferred or else the least busy server if it has a slot at hand, or queues the
     * request.
     */
    LentServer takeAny(final SlotRequest request, final long nowNs) {
        final LentServer home = request.preferred;
        if (waiting.isEmpty()) {
            final LentServer server = home == null ? choose(nowNs) : home;
            if (server != null && mayUse(server, nowNs)) {
                return server;
            }
        }
        enqueue(request, nowNs);
        if (!homes.isEmpty()) {
            serveQueue(nowNs);
        }
        return null;
    }

    void enqueue(final SlotRequest request, final long nowNs) {
        mayWait = request.mayWait;
        request.borrower = this;
        request.stamp = nextStamp();
        request.ahead = waiting.size();
        cause = waiting.isEmpty() && !hasTickets ? RejectReason.NO_SERVER : cause;
        waiting.add(request);
        homes.add(request, nowNs);
        dueAt(deadlineNs(request));
        reportQueue(nowNs);
    }

    void withdraw(final SlotRequest request, final long nowNs) {
        request.borrower = null;
        if (!keyed.remove(request)) {
            dequeue(request, nowNs);
            reportQueue(nowNs);
        }
    }

    private void dequeue(final SlotRequest request, final long nowNs) {
        waiting.remove(request);
        homes.remove(request, nowNs);
        request.cause = cause;
    }

    /** Removes all waiting requests, and returns them. */
    List<SlotRequest> takeWaiting(final long nowNs) {
        final List<SlotRequest> all = new ArrayList<>(keyed.waiting);
        all.forEach(keyed::remove);
        all.addAll(waiting);
        waiting.forEach(request -> homes.remove(request, nowNs));
        waiting.clear();
        for (final SlotRequest request : all) {
            request.borrower = null;
            request.preferred = null;
        }
        return all;
    }

    long deadlineNs(final SlotRequest request) {
        return request.arrivedNs + (queueTimeoutNs == 0 ? request.waitNs : queueTimeoutNs);
    }

    private LentServer choose(final long nowNs) {
        LentServer best = null;
        for (int i = 0; i < servers.size(); i++) {
            final LentServer server = servers.get(i);
            if (mayUse(server, nowNs) && (best == null || isBefore(server, best))) {
                best = server;
            }
        }
        return best;
    }

    private static boolean isBefore(final LentServer server, final LentServer other) {
        final long load =
                (long) server.busy * other.slots * other.weight
                        - (long) other.busy * server.slots * server.weight;
        final long difference = load == 0 ? server.turn - other.turn : load;
        return difference < 0 || difference == 0 && server.usedAt < other.usedAt;
    }

    boolean mayUse(final LentServer server, final long nowNs) {
        return server.idle() > 0
                && server.slots > 0
                && nowNs < leaseEndNs
                && (server.fresh > 0 || mayKeep(server, nowNs) || hasBacklogFor(server, nowNs));
    }

    /**
     * A slot is idle while it passes through the balancer, so a queue that has grown in a slow
     * moment might never shrink. A turn therefore lasts for half as long as the oldest request has
     * waited. A team has no such turns, which would overtake teams of a higher priority.
     */
    private boolean hasBacklogFor(final LentServer server, final long nowNs) {
        return !waiting.isEmpty()
                && lane.team().isEmpty()
                && nowNs
                        < server.grantedNs
                                + Math.min(
                                        LONGEST_TURN_NS,
                                        (nowNs - waiting.iterator().next().arrivedNs) / 2);
    }

    boolean mayKeep(final LentServer server, final long nowNs) {
        return keeps || isBrief && nowNs < server.grantedNs + TURN_NS;
    }

    private void occupy(final LentServer server, final long nowNs) {
        server.busy++;
        server.fresh = Math.max(0, server.fresh - 1);
        server.lowestIdle = Math.min(server.lowestIdle, server.idle());
        server.usedAt = ++uses;
        turn = Math.max(turn, server.turn);
        server.turn = turn + ServerLimits.ROUND / server.weight;
        reserve.onUse(server);
        change(server, nowNs);
    }

    void hand(final SlotRequest request, final LentServer server, final long nowNs) {
        request.borrower = null;
        occupy(server, nowNs);
        request.onSlot(server);
    }

    static void refuse(final SlotRequest request, final EndReason reason) {
        request.borrower = null;
        request.onRefusal(reason, new Rejection());
    }

    // ---- slots

    void release(
            final LentServer server,
            final long tookNs,
            final boolean isWhole,
            final ServerReport report,
            final long nowNs) {
        server.busy--;
        if (tookNs >= 0) {
            server.requests++;
            failed += isWhole ? 0 : 1;
            busyNs += tookNs;
            isBrief = tookNs < TURN_NS;
            server.isUnreachable = false;
            server.isReachedByWorker = false;
        }
        if (report != ServerReport.NONE) {
            // The balancer is about to recall them, and no request should meet the server
            // meanwhile.
            server.due = report == ServerReport.UNREACHABLE ? server.granted : server.due;
            server.isUnreachable |= report == ServerReport.UNREACHABLE;
            server.report = report;
            sendAt(nowNs);
        }
        change(server, nowNs);
        settle(server, nowNs);
    }

    /** Returns, uses or keeps the idle slots of a server. */
    private void settle(final LentServer server, final long nowNs) {
        giveBack(server, (int) Math.min(server.idle(), server.due - server.returned), nowNs);
        keyed.serve(server, nowNs);
        serveQueue(nowNs);
        server.fresh = 0;
        if (!mayKeep(server, nowNs) || server.slots == 0 || isOthersTurn(server, nowNs)) {
            giveBack(server, server.idle(), nowNs);
        } else {
            reserve.watch(server, nowNs);
        }
    }

    /** Calls that follow each other closely would otherwise never leave a server with one slot. */
    private boolean isOthersTurn(final LentServer server, final long nowNs) {
        return server.slots == 1 && servers.size() > 1 && nowNs > server.grantedNs + ROTATION_NS;
    }

    void returnSpent(final LentServer server, final long nowNs) {
        if (!mayKeep(server, nowNs)) {
            giveBack(server, server.idle(), nowNs);
        }
    }

    private void serveQueue(final long nowNs) {
        if (!homes.isEmpty()) {
            servers.forEach(server -> serveFrom(server, true, nowNs));
            servers.forEach(server -> serveFrom(server, false, nowNs));
        }
        while (!waiting.isEmpty() && homes.isEmpty()) {
            final LentServer server = choose(nowNs);
            if (server == null) {
                return;
            }
            serve(waiting.iterator().next(), server, nowNs);
        }
        credit = waiting.isEmpty() ? 0 : credit;
    }

    private void serveFrom(final LentServer server, final boolean onlyAsHome, final long nowNs) {
        while (mayUse(server, nowNs)) {
            final SlotRequest request = homes.pick(server);
            if (request == null || onlyAsHome && request.preferred != server) {
                return;
            }
            serve(request, server, nowNs);
        }
    }

    private void serve(final SlotRequest request, final LentServer server, final long nowNs) {
        if (credit > 0) {
            credit--;
            dequeue(request, nowNs);
        } else {
            pass(request, nowNs);
        }
        hand(request, server, nowNs);
    }

    /** Takes a request from the head of the queue, although its ticket was not granted. */
    private void pass(final SlotRequest request, final long nowNs) {
        dequeue(request, nowNs);
        if (request.stamp <= sentStamp) {
            passed++;
            reportQueue(nowNs);
        }
    }

    void giveBack(final LentServer server, final int slots, final long nowNs) {
        if (slots > 0) {
            server.returned += slots;
            server.lowestIdle = Math.min(server.lowestIdle, server.idle());
            change(server, nowNs);
            sendAt(isBrief ? Math.max(nowNs, sentAtNs() + PACE_NS) : nowNs);
        }
    }

    /** Returns the requests at a server, unless they end so soon that a sticky key should wait. */
    int lasting(final LentServer server) {
        return isBrief && !keeps ? 0 : server.busy;
    }

    // ---- messages to the balancer

    /** Returns a lower bound of the next message's stamp. */
    long nextStamp() {
        return sentStamp + 1;
    }

    boolean lacksLoans() {
        return lacksUntil != 0;
    }

    private long sentAtNs() {
        return sentStamp == 0 ? Long.MIN_VALUE / 2 : originNs + sentStamp;
    }

    void change(final LentServer server, final long nowNs) {
        server.changedAfter = sentStamp;
        if (sendAtNs == NEVER) {
            sendAt(Math.max(nowNs, sentAtNs() + PULSE_NS));
        }
    }

    private void reportQueue(final long nowNs) {
        final long pauseNs = hasTickets ? queuePauseNs(nowNs) : isBrief && !keeps ? PACE_NS : 0;
        sendAt(Math.max(nowNs, sentAtNs() + pauseNs));
    }

    /**
     * Returns how long a change of the queue may stay unreported while it has tickets. A message
     * for each request would take the most CPU time just when a backlog shows that there is too
     * little.
     */
    private long queuePauseNs(final long nowNs) {
        final long waitedNs = waiting.isEmpty() ? 0 : nowNs - waiting.iterator().next().arrivedNs;
        return keeps
                ? QUEUE_REPORT_NS
                : Math.max(isBrief ? PACE_NS : 0, Math.min(LONGEST_TURN_NS, waitedNs / 2));
    }

    void sendAt(final long atNs) {
        sendAtNs = Math.min(sendAtNs, atNs);
        dueAt(atNs);
    }

    void dueAt(final long atNs) {
        dueNs = Math.min(dueNs, atNs);
    }

    void resync(final long nowNs) {
        lacksUntil = nextStamp();
        // Only for a listed server does the balancer repeat that it is gone.
        servers.forEach(server -> server.changedAfter = Math.max(server.changedAfter, sentStamp));
        if (isActive()) {
            sendAt(nowNs);
        }
    }

    int poll(final long nowNs, final LoanProtocol.Session session, final BorrowWriter writer) {
        dueNs = NEVER;
        reserve.poll(nowNs);
        keyed.poll(nowNs);
        refuseLate(nowNs, session.obstacle());
        final int work = nowNs >= sendAtNs && send(nowNs, session, writer) ? 1 : 0;
        dueNs = dueNs > nowNs ? dueNs : NEVER;
        if (!homes.isEmpty()) {
            homes.poll(nowNs);
            serveQueue(nowNs);
        }
        dueAt(Math.min(sendAtNs, reserve.dueNs()));
        keyed.waiting.forEach(request -> dueAt(request.retryAtNs));
        dueAt(waiting.isEmpty() ? NEVER : deadlineNs(waiting.iterator().next()));
        dueAt(nowNs < fenceNs ? fenceNs : NEVER);
        return work;
    }

    private void refuseLate(final long nowNs, final EndReason obstacle) {
        while (!waiting.isEmpty()) {
            final SlotRequest request = waiting.iterator().next();
            if (obstacle == EndReason.NONE && nowNs < deadlineNs(request)) {
                return;
            }
            pass(request, nowNs);
            // A brief wait may end before the next response is due.
            final boolean isHeard =
                    acknowledged >= request.stamp
                            || id != 0 && nowNs - (originNs + acknowledged) < 2 * PULSE_NS;
            if (obstacle != EndReason.NONE || !isHeard) {
                refuse(request, obstacle == EndReason.NONE ? EndReason.UNAVAILABLE : obstacle);
            } else {
                reject(request, RejectReason.DEADLINE, cause);
            }
        }
    }

    private void reject(
            final SlotRequest request, final RejectReason reason, final RejectReason awaited) {
        request.borrower = null;
        final long retryAfterNs = awaited == RejectReason.NONE ? RETRY_AFTER_NS : 0;
        // After a brief wait, the balancer may not have said yet that healthy servers are busy.
        final long inUse =
                awaited == RejectReason.NO_SERVER && limitCurrent == 0
                        ? servers.stream().mapToLong(server -> server.slots).sum()
                        : limitCurrent;
        final Rejection details =
                new Rejection().set(reason, awaited, retryAfterNs, functionId, inUse, limitAllowed);
        request.onRefusal(details.reason(), details);
    }

    private boolean send(
            final long nowNs, final LoanProtocol.Session session, final BorrowWriter writer) {
        if (isGone || session.clientId() == 0 || session.featureLevel() < ServerLimits.POOL_LEVEL) {
            sendAtNs = isGone || !isActive() ? NEVER : nowNs + PULSE_NS;
            return false;
        }
        originNs = sentStamp == 0 ? nowNs - 1 : originNs;
        final long stamp = Math.max(nextStamp(), nowNs - originNs);
        listed.clear();
        for (final LentServer server : servers) {
            if (isUnacknowledged(server)
                    || server.needed > 0
                    || reserve.wanted(server) > server.held()) {
                if (listed.size() < ServerLimits.PER_FUNCTION) {
                    listed.add(server);
                } else {
                    // Some have been detached, which the balancer will say.
                    server.changedAfter = stamp;
                }
            }
        }
        if (!writer.send(
                session, this, stamp, listed, stamp - acknowledged >= PULSE_NS || lacksLoans())) {
            sendAtNs = nowNs + PACE_NS;
            return false;
        }
        sentStamp = stamp;
        hasTickets = !waiting.isEmpty();
        askedStamp =
                hasTickets || !keyed.waiting.isEmpty() || reserve.isInUse() ? stamp : askedStamp;
        listed.forEach(server -> server.report = ServerReport.NONE);
        sendAtNs = isActive() ? nowNs + PULSE_NS : NEVER;
        return true;
    }

    private boolean isUnacknowledged(final LentServer server) {
        return server.changedAfter >= acknowledged;
    }

    private boolean isActive() {
        boolean isActive =
                !waiting.isEmpty()
                        || !keyed.waiting.isEmpty()
                        || reserve.isInUse()
                        || askedStamp >= acknowledged
                        || lacksLoans() && sentStamp > 0;
        for (int i = 0; i < servers.size() && !isActive; i++) {
            isActive = servers.get(i).held() > 0 || isUnacknowledged(servers.get(i));
        }
        return isActive;
    }

    /** Returns whether the balancer has forgotten this borrower, or will without further word. */
    boolean isSpent(final long nowNs) {
        return nowNs >= fenceNs && (isGone || !isActive());
    }

    void close(final long nowNs, final LoanProtocol.Session session, final BorrowWriter writer) {
        takeWaiting(nowNs).forEach(request -> refuse(request, EndReason.CLIENT_CLOSED));
        keeps = false;
        leaseEndNs = Long.MIN_VALUE;
        servers.forEach(server -> giveBack(server, server.idle(), nowNs));
        if (id != 0) {
            send(nowNs, session, writer);
        }
    }

    // ---- messages from the balancer

    void onLoan(final LoanDecoder message, final long nowNs) {
        if (isGone) {
            return;
        }
        if (message.borrowerId() == 0 || id != 0 && message.borrowerId() != id) {
            onGone(message.reason(), nowNs);
            return;
        }
        final long stamp = Math.min(message.stamp(), sentStamp);
        id = message.borrowerId();
        functionId = message.functionId();
        acknowledged = Math.max(acknowledged, stamp);
        timeoutNs = message.timeoutNs();
        leaseEndNs = Math.max(leaseEndNs, originNs + stamp + message.leaseNs());
        fenceNs = Math.max(fenceNs, originNs + stamp + message.leaseNs() + timeoutNs);
        credit += Math.max(0, message.ticketsGranted() - ticketsSeen);
        ticketsSeen = Math.max(ticketsSeen, message.ticketsGranted());
        hasTickets = stamp == sentStamp ? message.tickets() > 0 : hasTickets;
        final boolean kept = keeps;
        keeps = message.keeps() == BooleanType.TRUE;
        if (message.serverId() == 0) {
            onState(message, stamp, nowNs);
        } else {
            onServer(message, stamp, nowNs);
        }
        if (kept != keeps) {
            servers.forEach(server -> server.shared().isContended = !keeps);
        }
        if (kept && !keeps) {
            servers.forEach(server -> settle(server, nowNs));
            sendAt(nowNs);
        }
        serveQueue(nowNs);
        if (waiting.size() != message.tickets() && stamp == sentStamp && credit == 0) {
            sendAt(
                    Math.max(
                            nowNs,
                            sentAtNs() + Math.max(PACE_NS, hasTickets ? queuePauseNs(nowNs) : 0)));
        }
    }

    private void onGone(final RejectReason reason, final long nowNs) {
        // A revoked key ends no request at once, but the lease is renewed no more.
        fenceNs = reason == RejectReason.NOT_ALLOWED ? fenceNs : Long.MIN_VALUE;
        leaseEndNs = Long.MIN_VALUE;
        isGone = true;
        dueAt(nowNs);
        if (id == 0 || reason == RejectReason.NOT_ALLOWED) {
            leaveToWorkers(reason, nowNs);
        }
        owner.replace(this, nowNs);
    }

    /** The way through a worker also has the errors for a missing function or a missing right. */
    private void leaveToWorkers(final RejectReason reason, final long nowNs) {
        owner.leaveToWorkers(
                lane.function(), reason == RejectReason.UNKNOWN_FUNCTION ? 0 : UNLENT_NS, nowNs);
    }

    private void onState(final LoanDecoder message, final long stamp, final long nowNs) {
        if (lacksLoans() && stamp >= lacksUntil) {
            lacksUntil = 0;
            knowsServers = true;
        }
        final RejectReason reason = message.reason();
        if (reason == RejectReason.UNKNOWN_FUNCTION) {
            owner.replace(this, nowNs); // The name may have been given to a new function.
        } else if (reason == RejectReason.NO_LABELLED_WORKER) {
            leaveToWorkers(reason, nowNs);
        } else if (reason != RejectReason.NONE || message.cause() != RejectReason.NONE) {
            cause = reason == RejectReason.NONE ? message.cause() : cause;
            limitCurrent = message.limitCurrent();
            limitAllowed = message.limitAllowed();
            rejectBeyond(
                    reason == RejectReason.NONE ? Long.MAX_VALUE : message.tickets() + credit,
                    stamp,
                    reason,
                    nowNs);
        }
        if (knowsServers) {
            keyed.onResponse(null, stamp, false, nowNs);
        }
    }

    /** Rejects the requests that the message with this stamp has counted, beyond the first ones. */
    private void rejectBeyond(
            final long accepted, final long stamp, final RejectReason reason, final long nowNs) {
        if (waiting.size() <= accepted) {
            return;
        }
        final List<SlotRequest> refused =
                waiting.stream().filter(request -> request.stamp <= stamp).skip(accepted).toList();
        for (final SlotRequest request : refused) {
            dequeue(request, nowNs);
            reject(request, reason, RejectReason.NONE);
        }
    }

    private void onServer(final LoanDecoder message, final long stamp, final long nowNs) {
        LentServer server = byId.get(message.serverId());
        if (server == null && message.codeLength() == 0) {
            // Its description was lost, and the resync for that gap brings all of it.
            return;
        }
        if (server == null) {
            server = new LentServer(this, message.serverId(), owner.share(message.serverId()));
            byId.put(server.id, server);
            servers.add(server);
        }
        final boolean mayRetry = message.mayRetry() == BooleanType.TRUE;
        server.isReachedByWorker |=
                server.isUnreachable && server.slots == 0 && message.slots() > 0;
        // The borrower of a model that the server lacks never learns its slots.
        if (server.slots != message.slots()) {
            server.shared().slots = message.slots();
        }
        server.slots = message.slots();
        server.weight = Math.max(1, message.weight());
        server.shared().isContended = !keeps;
        server.due = Math.max(server.due, message.due());
        if (message.granted() > server.granted) {
            server.fresh = (int) (message.granted() - server.granted);
            server.granted = message.granted();
            server.grantedNs = nowNs;
            change(server, nowNs);
        }
        if (message.isGone() == BooleanType.TRUE) {
            servers.remove(byId.remove(server.id));
            owner.unshare(server);
            findQueueTimeout();
        } else if (message.codeLength() > 0) {
            server.describe(message.code());
            findQueueTimeout();
        }
        settle(server, nowNs);
        keyed.onResponse(server, stamp, mayRetry, nowNs);
    }

    private void findQueueTimeout() {
        queueTimeoutNs =
                servers.stream()
                        .mapToLong(
                                server ->
                                        server.shared()
                                                .address()
                                                .options()
                                                .queueTimeout()
                                                .toNanos())
                        .max()
                        .orElse(0);
        dueAt(waiting.isEmpty() ? NEVER : deadlineNs(waiting.iterator().next()));
    }
}
