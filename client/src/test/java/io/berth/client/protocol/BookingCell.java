package io.berth.client.protocol;

import static io.berth.client.protocol.ClientWorld.MS;

import io.berth.schemas.protocol.CancelDecoder;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.ClientResyncDecoder;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ReleaseDecoder;
import io.berth.wire.BookingMark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A small cell that grants bookings as docs/internals/protocol/bookings.md says, with one function
 * and a few sandboxes. What client and workers say to each other is lost, doubled and late; what
 * the balancer says to the client is lost. Checks what each call is told.
 */
final class BookingCell extends DecodingOutput {
    private static final long BOOKED = BookingMark.of(30_000 * MS);
    private static final long EXPIRY_NS = 2_000 * MS;
    private static final long LOST_AFTER_NS = 3_000 * MS;
    private static final long LATE_NS = 250 * MS;

    /** A call of the test. */
    static final class Task {
        final int number;
        final boolean isSafe;
        final long dueNs;
        long callId;
        int begins;
        ClientEnd end;

        Task(final int number, final boolean isSafe, final long dueNs) {
            this.number = number;
            this.isSafe = isSafe;
            this.dueNs = dueNs;
        }

        @Override
        public String toString() {
            return "call " + number + " " + end + " begun " + begins + " times";
        }
    }

    /** What the log has of a request. */
    private static final class Request {
        final long sequence;
        final int slot;
        final boolean mayBook;
        final long payloadLength;
        final long deadlineNs;
        Sandbox sandbox;
        long token;
        boolean isBooked;
        boolean isWanted = true;
        boolean isCancelled;
        Runnable end;

        Request(
                final int slot,
                final long sequence,
                final boolean mayBook,
                final long payloadLength,
                final long deadlineNs) {
            this.slot = slot;
            this.sequence = sequence;
            this.mayBook = mayBook;
            this.payloadLength = payloadLength;
            this.deadlineNs = deadlineNs;
        }
    }

    /** A sandbox with one slot, on a worker of its own. */
    private static final class Sandbox {
        final int number;
        Request holder;
        boolean isDead;

        Sandbox(final int number) {
            this.number = number;
        }
    }

    private final FaultyNetwork network;
    private final BookingWorkers workers;
    private final Peers peers;
    final ClientProtocol protocol;
    private final List<Sandbox> sandboxes = new ArrayList<>();
    private final List<Request> queue = new ArrayList<>();
    private final Map<Integer, Request> requests = new HashMap<>();
    final List<Task> tasks = new ArrayList<>();
    private final InvokeRequest request = new InvokeRequest();
    private long term = 1;
    private long egress = 1;
    private long answeredNs;
    private long nextToken = 1;
    private long clientId = 1;
    int messages;

    BookingCell(final long seed, final int sandboxCount, final int slots) {
        network = new FaultyNetwork(seed);
        for (int i = 0; i < sandboxCount; i++) {
            sandboxes.add(new Sandbox(i));
        }
        protocol =
                new ClientProtocol(
                        ClientSettings.defaults().withSlots(slots, 64).withBookings(true),
                        this,
                        network.random::nextLong);
        peers = new Peers(protocol);
        workers = new BookingWorkers(network, peers, sandboxCount, this::onLastWord);
        peers.featureLevel = 2;
        protocol.onSessionConnected(network.now, 1);
    }

    // ---- callers

    void call(final long deadlineNs, final boolean isSafe, final boolean mayWait) {
        final Task task = new Task(tasks.size(), isSafe, network.now + deadlineNs);
        tasks.add(task);
        request.reset()
                .functionId(ClientWorld.FUNCTION)
                .payloadLength(1 + network.random.nextInt(3))
                .deadlineNs(deadlineNs)
                .safeToRepeat(isSafe)
                .mayWait(mayWait)
                .priority(network.random.nextInt(3));
        task.callId = protocol.invoke(network.now, request, task);
    }

    void cancel(final Task task) {
        protocol.cancel(network.now, task.callId);
    }

    @Override
    public void callEnded(final CallOutcome outcome) {
        final Task task = (Task) outcome.attachment();
        check(task.end == null, task, "ends twice");
        task.end = outcome.end();
        check(network.now <= task.dueNs + LATE_NS, task, "ends late");
        check(task.end != ClientEnd.NOT_RUN || task.begins == 0, task, "has begun");
        if (task.end == ClientEnd.RAN && outcome.reason() == EndReason.NONE) {
            final String result =
                    outcome.result()
                            .getStringWithoutLengthUtf8(
                                    outcome.resultOffset(), outcome.resultLength());
            check(result.equals("" + task.number), task, "gets the result of " + result);
        }
    }

    // ---- time

    /** No more faults: all that is under way comes to its end. */
    void calmDown() {
        network.calmDown();
    }

    void pass(final long durationNs) {
        network.pass(durationNs, () -> protocol.poll(network.now));
    }

    /** In steps of 10 ms. */
    void settle(final long durationNs) {
        for (long left = durationNs; left > 0; left -= 10 * MS) {
            pass(10 * MS);
        }
    }

    // ---- faults

    void changeLeader() {
        protocol.onNewLeader(network.now, ++term);
        egress = 1;
    }

    void loseSession() {
        protocol.onSessionLost(network.now);
        egress = 1;
        network.later(
                network.random.nextInt(300) * MS,
                () -> protocol.onSessionConnected(network.now, 2));
    }

    /** Somebody else wants a slot. */
    void recallAny() {
        final Sandbox sandbox = sandboxes.get(network.random.nextInt(sandboxes.size()));
        if (sandbox.holder != null && sandbox.holder.isBooked) {
            workers.command(sandbox.number, sandbox.holder.token, false);
        }
    }

    void loseWorker() {
        final Sandbox sandbox = sandboxes.get(network.random.nextInt(sandboxes.size()));
        if (sandbox.isDead) {
            return;
        }
        sandbox.isDead = true;
        workers.kill(sandbox.number);
        network.later(
                LOST_AFTER_NS,
                () -> {
                    final Request held = sandbox.holder;
                    sandbox.holder = null;
                    sandbox.isDead = false;
                    workers.replace(sandbox.number, nextToken - 1);
                    if (held != null) {
                        end(held, held.token, -1, InvocationState.LOST);
                    }
                    place();
                });
    }

    /** The balancer forgets the client, as after a long silence. */
    void forgetClient() {
        final long forgotten = clientId++;
        for (final Request open : requests.values()) {
            cancel(open);
        }
        requests.clear();
        answer(
                () ->
                        peers.onClientUnknown(
                                network.now,
                                term,
                                egress++,
                                forgotten,
                                RejectReason.UNKNOWN_CLIENT));
    }

    // ---- balancer

    /** The client hears it after what was said before, or never. */
    private void answer(final Runnable message) {
        if (network.happens(20)) {
            egress++;
            return;
        }
        final long saidInTerm = term;
        answeredNs = Math.max(answeredNs, network.now + network.random.nextInt(1_000_000));
        network.later(
                answeredNs - network.now,
                () -> {
                    if (saidInTerm == term) {
                        message.run();
                    }
                });
    }

    @Override
    protected boolean onHello(final ClientHelloDecoder message) {
        final long high = message.nonceHigh();
        final long low = message.nonceLow();
        if (message.clientId() != 0 && message.clientId() != clientId) {
            final long unknown = message.clientId();
            answer(
                    () ->
                            peers.onClientUnknown(
                                    network.now,
                                    term,
                                    egress++,
                                    unknown,
                                    RejectReason.UNKNOWN_CLIENT));
            return true;
        }
        answer(
                () ->
                        peers.onClientWelcome(
                                network.now, term, egress++, high, low, clientId, 1, 2, MS, 1, 16));
        return true;
    }

    @Override
    protected boolean onInvoke(final InvokeDecoder message) {
        messages++;
        if (network.happens(20) || message.clientId() != clientId) {
            return true;
        }
        final Request before = requests.get(message.requestSlot());
        if (before != null && before.sequence >= message.sequence()) {
            check(before.sequence == message.sequence(), before.slot, "goes back");
            check(before.payloadLength == message.payloadLength(), before.slot, "changes");
            tell(before);
            return true;
        }
        if (before != null && before.end == null) {
            if (message.flags().previousEnded()) {
                before.isWanted = false;
                queue.remove(before);
            } else {
                cancel(before);
            }
        }
        final Request added =
                new Request(
                        message.requestSlot(),
                        message.sequence(),
                        message.flags().mayBook(),
                        message.payloadLength(),
                        network.now + message.deadlineNs());
        requests.put(added.slot, added);
        queue.add(added);
        place();
        if (added.sandbox == null && !message.flags().mayWait()) {
            reject(added, RejectReason.FUNCTION_CONCURRENCY, 50 * MS);
            return true;
        }
        if (added.sandbox == null) {
            tell(added);
        }
        network.later(
                message.deadlineNs(),
                () -> {
                    if (queue.contains(added)) {
                        reject(added, RejectReason.DEADLINE, 0);
                    }
                });
        return true;
    }

    private void reject(final Request open, final RejectReason reason, final long retryNs) {
        queue.remove(open);
        open.end =
                () ->
                        peers.onRejected(
                                network.now,
                                term,
                                egress++,
                                clientId,
                                open.slot,
                                open.sequence,
                                retryNs,
                                reason,
                                RejectReason.NONE,
                                0,
                                0,
                                0);
        tell(open);
    }

    @Override
    protected boolean onCancel(final CancelDecoder message) {
        messages++;
        final Request open = requests.get(message.requestSlot());
        if (message.clientId() == clientId && open != null) {
            if (open.sequence == message.sequence() && !network.happens(20)) {
                cancel(open);
            }
        }
        return true;
    }

    private void cancel(final Request open) {
        if (open.end != null) {
            tell(open);
        } else if (queue.remove(open)) {
            end(open, 0, 0, InvocationState.CANCELLED);
        } else if (open.sandbox != null) {
            open.isCancelled = true;
            workers.command(open.sandbox.number, open.token, true);
        }
    }

    @Override
    protected boolean onRelease(final ReleaseDecoder message) {
        messages++;
        final Request open = requests.get(message.requestSlot());
        if (message.clientId() == clientId
                && open != null
                && open.sandbox != null
                && open.token == message.token()) {
            open.isCancelled = true;
            workers.command(open.sandbox.number, open.token, false);
        }
        return true;
    }

    @Override
    protected boolean onResync(final ClientResyncDecoder message) {
        messages++;
        for (final ClientResyncDecoder.RequestsDecoder asked : message.requests()) {
            final int slot = asked.requestSlot();
            final long sequence = asked.sequence();
            final Request open = requests.get(slot);
            if (open != null && open.sequence == sequence) {
                tell(open);
            } else if (open == null || open.sequence < sequence) {
                answer(
                        () ->
                                peers.onNotKnown(
                                        network.now, term, egress++, clientId, slot, sequence));
            }
        }
        return true;
    }

    /** The current answer. */
    private void tell(final Request open) {
        if (open.end != null) {
            answer(open.end);
        } else if (open.sandbox == null) {
            answer(
                    () ->
                            peers.onWaiting(
                                    network.now,
                                    term,
                                    egress++,
                                    clientId,
                                    open.slot,
                                    open.sequence,
                                    open.slot + 1,
                                    1,
                                    0));
        } else {
            final Placement placement = placement(open);
            answer(() -> peers.onPlaced(network.now, term, egress++, placement));
        }
    }

    private Placement placement(final Request open) {
        final Placement placement = new Placement();
        placement.clientId = clientId;
        placement.requestSlot = open.slot;
        placement.sequence = open.sequence;
        placement.invocationId = open.slot + 1;
        placement.token = open.token;
        placement.sandboxId = open.sandbox.number;
        placement.workerId = open.sandbox.number;
        placement.payloadLength = open.isBooked ? BOOKED : open.payloadLength;
        placement.kind = PlacementKind.COLD;
        placement.endpoint = "10.0.0.1:9000";
        return placement;
    }

    private void place() {
        for (final Sandbox sandbox : sandboxes) {
            if (sandbox.holder == null && !sandbox.isDead && !queue.isEmpty()) {
                final Request open = queue.remove(0);
                final long token = nextToken++;
                open.token = token;
                open.sandbox = sandbox;
                open.isBooked = open.mayBook && !network.happens(50);
                sandbox.holder = open;
                tell(open);
                network.later(
                        EXPIRY_NS,
                        () -> {
                            if (sandbox.holder == open
                                    && open.token == token
                                    && !workers.hasHeardOf(sandbox.number, token)) {
                                workers.command(sandbox.number, token, false);
                            }
                        });
            }
        }
    }

    private void onLastWord(final int worker, final long token, final long lastRun) {
        final Sandbox sandbox = sandboxes.get(worker);
        final boolean isDead = sandbox.isDead;
        network.later(
                network.random.nextInt(2_000_000),
                () -> {
                    final Request open = sandbox.holder;
                    if (isDead || sandbox.isDead || open == null || open.token != token) {
                        return;
                    }
                    sandbox.holder = null;
                    open.sandbox = null;
                    if (lastRun > 0) {
                        end(
                                open,
                                token,
                                lastRun,
                                open.isCancelled
                                        ? InvocationState.CANCELLED
                                        : InvocationState.COMPLETED);
                    } else if (open.isCancelled || !open.isWanted) {
                        end(open, 0, 0, InvocationState.CANCELLED);
                    } else if (network.now >= open.deadlineNs) {
                        reject(open, RejectReason.DEADLINE, 0);
                    } else {
                        queue.add(0, open);
                    }
                    place();
                });
    }

    private void end(
            final Request open, final long token, final long lastRun, final InvocationState end) {
        open.sandbox = null;
        final boolean isBookingOver = open.isBooked && token != 0;
        open.end =
                () -> {
                    if (isBookingOver) {
                        peers.onBookingOver(
                                network.now,
                                term,
                                egress++,
                                clientId,
                                open.slot,
                                open.sequence,
                                token,
                                lastRun,
                                end);
                    } else {
                        peers.onEnded(
                                network.now,
                                term,
                                egress++,
                                clientId,
                                open.slot,
                                open.sequence,
                                open.slot + 1,
                                token,
                                end);
                    }
                };
        if (requests.get(open.slot) == open
                && (isBookingOver || end != InvocationState.COMPLETED)) {
            tell(open);
        }
    }

    // ---- the way to the workers

    @Override
    public boolean sendRun(final Placement placement, final Object attachment) {
        if (network.happens(10)) {
            return false;
        }
        final Placement sent = new Placement();
        sent.copyFrom(placement);
        network.deliver(() -> workers.onRun(sent, (Task) attachment));
        return true;
    }

    @Override
    public boolean sendResultAck(final Placement placement) {
        return true;
    }

    // ---- what must hold in the end

    /** Nothing is open, and nobody holds a slot. */
    void checkAtRest() {
        for (final Task task : tasks) {
            check(task.end != null, task, "has no end");
        }
        for (final Sandbox sandbox : sandboxes) {
            check(sandbox.holder == null, "sandbox " + sandbox.number, "is still held");
        }
    }

    static void check(final boolean holds, final Object whose, final String problem) {
        if (!holds) {
            throw new AssertionError(whose + " " + problem);
        }
    }
}
