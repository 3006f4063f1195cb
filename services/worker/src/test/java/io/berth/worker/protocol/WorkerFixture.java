package io.berth.worker.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.payload.BookingRefusedDecoder;
import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.payload.ResultOfferDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.payload.RunRefusedDecoder;
import io.berth.schemas.payload.RunState;
import io.berth.schemas.payload.RunStatusDecoder;
import io.berth.schemas.protocol.BookingUseDecoder;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.schemas.protocol.WorkerEventsDecoder;
import io.berth.schemas.protocol.WorkerGoodbyeDecoder;
import io.berth.schemas.protocol.WorkerHelloDecoder;
import io.berth.schemas.protocol.WorkerPulseDecoder;
import io.berth.schemas.protocol.WorkerReportDecoder;
import io.berth.schemas.protocol.WorkerResyncDecoder;
import io.berth.wire.BookingMark;
import io.berth.wire.CpuLoad;
import io.berth.wire.StructureCheck;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A worker's protocol between a balancer, callers and sandboxes that only write down what they are
 * told.
 */
final class WorkerFixture implements WorkerOutput, SandboxRuntime {
    static final long MS = 1_000_000L;
    static final long LEASE_NS = 2_500 * MS;
    static final long WORKER_ID = 77;
    static final long CALLER = 5;

    record Hello(
            long nonceHigh,
            long nonceLow,
            long incarnation,
            long lastCommand,
            long lastEvent,
            String labels) {}

    record Event(
            long number,
            WorkerEventKind kind,
            long sandboxId,
            long token,
            long durationNs,
            io.berth.schemas.protocol.RefuseReason reason) {}

    record Numbered(String what, long number, long lastCommand, long firstEvent, int events) {}

    record Slot(long sandboxId, long lastToken, long runningToken, SandboxState state) {}

    record Chunk(long reportId, int chunk, boolean last, long lastEvent, List<Slot> slots) {}

    record Reply(String what, long token, Object detail) {}

    /** Detail of a refusal under a booking. */
    record Refusal(long run, RefuseReason reason, long lastRun) {}

    record Begun(long sandboxId, long token, long number) {}

    record Use(long token, int runs, long lastRun, boolean running, long busyNs) {}

    final List<Hello> hellos = new ArrayList<>();
    final List<Event> events = new ArrayList<>();
    final List<Numbered> numbered = new ArrayList<>();
    final List<Chunk> chunks = new ArrayList<>();
    final List<Load> loads = new ArrayList<>();

    /** The bytes of the newest Result. */
    byte[] lastResult;

    SandboxKind kind = SandboxKind.SYNTHETIC;

    final List<Reply> replies = new ArrayList<>();

    /** A list for each BookingUse. */
    final List<List<Use>> uses = new ArrayList<>();

    /** Of the newest BookingUse: later runs, completed, failed. */
    List<Long> sums;

    final List<String> runtime = new ArrayList<>();
    final List<Begun> begun = new ArrayList<>();
    final List<Long> sentAhead = new ArrayList<>();
    final List<byte[]> lentResults = new ArrayList<>();
    final RunRequest request = new RunRequest();
    final WorkerProtocol protocol;
    final Peers peers;
    final Random random;
    boolean balancerTakes = true;
    boolean callerTakes = true;
    boolean callerTakesResults = true;
    boolean callerTakesChunks;
    boolean isCallerLocal;
    boolean takesRunsAhead;
    PayloadLoan lastLoan;

    /** Callers that take no answer. */
    final Set<Long> deafCallers = new HashSet<>();

    long caller = CALLER;
    boolean macGood = true;
    int goodbyes;
    int reconnects;

    HaltReason halted;
    long nowNs = 1_000 * MS;
    long timeoutNs = 1_000 * MS;
    long leaseNs = LEASE_NS;
    long term = 3;
    long egress;
    long epoch;
    long commands;

    /** Of the sandboxes that are started. */
    int slots = 1;

    /** That runs, their ends and cancels name. */
    int slot;

    WorkerFixture() {
        this(WorkerSettings.defaults("w", "127.0.0.1:4000", 1, 1_024, 100), 42);
    }

    WorkerFixture(final WorkerSettings settings, final long seed) {
        random = new Random(seed);
        protocol = new WorkerProtocol(settings, this, this, ignored -> macGood, random::nextLong);
        peers = new Peers(protocol);
    }

    /** With sandboxes of another kind than those that only write down. */
    WorkerFixture(final WorkerSettings settings, final long seed, final SandboxRuntime sandboxes) {
        random = new Random(seed);
        protocol =
                new WorkerProtocol(settings, this, sandboxes, ignored -> macGood, random::nextLong);
        peers = new Peers(protocol);
    }

    // ---- doing things

    static WorkerFixture registered() {
        return registered(WorkerSettings.defaults("w", "127.0.0.1:4000", 1, 1_024, 100));
    }

    static WorkerFixture registered(final WorkerSettings settings) {
        return register(new WorkerFixture(settings, 42));
    }

    static WorkerFixture register(final WorkerFixture worker) {
        worker.protocol.onConnected(worker.nowNs);
        worker.poll();
        worker.welcome(false, 0, 0);
        return worker;
    }

    WorkerFixture poll() {
        protocol.poll(nowNs);
        return this;
    }

    WorkerFixture after(final long ms) {
        nowNs += ms * MS;
        return poll();
    }

    Hello lastHello() {
        return hellos.get(hellos.size() - 1);
    }

    void welcome(final boolean resumed, final long lastEventApplied, final long lastCommandIssued) {
        epoch++;
        final Hello hello = lastHello();
        peers.onWelcome(
                nowNs,
                term,
                ++egress,
                hello.nonceHigh,
                hello.nonceLow,
                WORKER_ID,
                epoch,
                lastEventApplied,
                lastCommandIssued,
                leaseNs,
                0,
                resumed);
        poll();
    }

    void ack(final long lastEventApplied) {
        ack(lastEventApplied, lastNumbered().number);
    }

    void ack(final long lastEventApplied, final long pulseNumber) {
        peers.onAck(nowNs, term, ++egress, WORKER_ID, epoch, lastEventApplied, pulseNumber);
        poll();
    }

    void ackAll() {
        ack(protocol.lastEventNumber());
    }

    Numbered lastNumbered() {
        return numbered.get(numbered.size() - 1);
    }

    void commandStart(final long sandboxId) {
        commandStart(++commands, sandboxId);
    }

    void commandStart(final long commandNumber, final long sandboxId) {
        peers.onStartSandbox(
                nowNs,
                term,
                ++egress,
                WORKER_ID,
                epoch,
                commandNumber,
                sandboxId,
                9,
                1,
                1_000 * MS,
                MS,
                128,
                slots,
                kind,
                "f",
                "");
    }

    void commandStop(final long sandboxId) {
        peers.onStopSandbox(nowNs, term, ++egress, WORKER_ID, epoch, ++commands, sandboxId);
    }

    void commandRevoke(final long sandboxId, final long token) {
        peers.onRevokeToken(
                nowNs, term, ++egress, WORKER_ID, epoch, ++commands, sandboxId, 0, token);
    }

    void commandCancel(final long sandboxId, final long token) {
        peers.onCancelRun(
                nowNs, term, ++egress, WORKER_ID, epoch, ++commands, sandboxId, slot, token);
    }

    void commandRecall(final long sandboxId, final long token, final long turnMs) {
        peers.onRecallBooking(
                nowNs,
                term,
                ++egress,
                WORKER_ID,
                epoch,
                ++commands,
                sandboxId,
                0,
                token,
                turnMs * MS);
    }

    void commandKeep(final long sandboxId, final long token) {
        peers.onKeepBooking(
                nowNs, term, ++egress, WORKER_ID, epoch, ++commands, sandboxId, 0, token);
    }

    void requestReport() {
        peers.onReportRequest(nowNs, term, ++egress, WORKER_ID, epoch);
        poll();
    }

    /** Commands and starts a sandbox. */
    WorkerFixture sandbox(final long sandboxId) {
        commandStart(sandboxId);
        protocol.onSandboxStarted(nowNs, sandboxId);
        return after(1);
    }

    RunRequest run(final long sandboxId, final long token) {
        return run(sandboxId, token, new byte[8]);
    }

    RunRequest run(final long sandboxId, final long token, final byte[] payload) {
        request.replyTo = caller;
        request.invocationId = token + 1_000_000;
        request.token = token;
        request.sandboxId = sandboxId;
        request.sandboxSlot = slot;
        request.workerId = WORKER_ID;
        request.incarnation = protocol.incarnation();
        request.timeoutNs = timeoutNs;
        request.whole = true;
        request.payload = new UnsafeBuffer(payload);
        peers.onRun(nowNs, request);
        return request;
    }

    /** The run with this number under a booking that lasts for 30 s. */
    void run(final long sandboxId, final long token, final long number) {
        run(sandboxId, token, number, new byte[8]);
    }

    void run(final long sandboxId, final long token, final long number, final byte[] payload) {
        request.sequence = number;
        request.bookingMark = BookingMark.of(30_000 * MS);
        run(sandboxId, token, payload);
        request.sequence = 0;
        request.bookingMark = 0;
    }

    void ended(final long sandboxId, final long token) {
        protocol.onRunEnded(nowNs, sandboxId, slot, token, true, new byte[] {1});
    }

    Reply lastReply() {
        return replies.get(replies.size() - 1);
    }

    Event lastEvent() {
        return events.get(events.size() - 1);
    }

    List<WorkerEventKind> kinds() {
        return events.stream().map(Event::kind).toList();
    }

    // ---- hearing things

    @Override
    public boolean sendToBalancer(final DirectBuffer message, final int length) {
        assertEquals(StructureCheck.OK, StructureCheck.protocol().check(message, 0, length));
        if (balancerTakes) {
            final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
            switch (header.templateId()) {
                case WorkerHelloDecoder.TEMPLATE_ID ->
                        onHello(new WorkerHelloDecoder().wrapAndApplyHeader(message, 0, header));
                case WorkerPulseDecoder.TEMPLATE_ID ->
                        onPulse(new WorkerPulseDecoder().wrapAndApplyHeader(message, 0, header));
                case WorkerEventsDecoder.TEMPLATE_ID ->
                        onEvents(new WorkerEventsDecoder().wrapAndApplyHeader(message, 0, header));
                case WorkerResyncDecoder.TEMPLATE_ID ->
                        onResync(new WorkerResyncDecoder().wrapAndApplyHeader(message, 0, header));
                case WorkerReportDecoder.TEMPLATE_ID ->
                        onReport(new WorkerReportDecoder().wrapAndApplyHeader(message, 0, header));
                case WorkerGoodbyeDecoder.TEMPLATE_ID -> goodbyes++;
                default -> throw new AssertionError("no message of a worker");
            }
        }
        return balancerTakes;
    }

    @Override
    public boolean sendBookingUse(final DirectBuffer message, final int length) {
        assertEquals(StructureCheck.OK, StructureCheck.protocol().check(message, 0, length));
        if (balancerTakes) {
            final BookingUseDecoder use =
                    new BookingUseDecoder()
                            .wrapAndApplyHeader(message, 0, new MessageHeaderDecoder());
            assertEquals(epoch, use.registrationEpoch());
            sums = List.of(use.laterRuns(), use.completed(), use.failed());
            final List<Use> told = new ArrayList<>();
            for (final BookingUseDecoder.BookingsDecoder booking : use.bookings()) {
                told.add(
                        new Use(
                                booking.token(),
                                (int) booking.runs(),
                                booking.lastRun(),
                                booking.running() == BooleanType.TRUE,
                                booking.busyNs()));
            }
            uses.add(told);
        }
        return balancerTakes;
    }

    private void onHello(final WorkerHelloDecoder message) {
        message.skipName();
        message.skipEndpoint();
        hellos.add(
                new Hello(
                        message.nonceHigh(),
                        message.nonceLow(),
                        message.incarnation(),
                        message.lastCommandApplied(),
                        message.lastEventSent(),
                        message.labels()));
    }

    /** A load report, with the share and duration of the first function that it names, or -1. */
    record Load(
            long available,
            long idle,
            long bookedDemand,
            long startDemand,
            boolean isFaulty,
            int share,
            long runNs) {}

    private void onPulse(final WorkerPulseDecoder message) {
        if (message.actingVersion() >= 3) {
            final WorkerPulseDecoder.FunctionsDecoder named = message.functions();
            final boolean hasAny = named.hasNext();
            if (hasAny) {
                named.next();
            }
            loads.add(
                    new Load(
                            message.availableCpu(),
                            message.idleCpu(),
                            message.bookedDemand(),
                            message.startDemand(),
                            message.faulty() == BooleanType.TRUE,
                            hasAny ? CpuLoad.share(named.cpuNs(), named.runNs()) : -1,
                            hasAny ? named.runNs() : -1));
        }
        numbered.add(
                new Numbered("pulse", message.pulseNumber(), message.lastCommandApplied(), 0, 0));
    }

    private void onResync(final WorkerResyncDecoder message) {
        numbered.add(
                new Numbered("resync", message.pulseNumber(), message.lastCommandApplied(), 0, 0));
    }

    private void onEvents(final WorkerEventsDecoder message) {
        final long first = message.firstEventNumber();
        long number = first;
        for (final WorkerEventsDecoder.EventsDecoder event : message.events()) {
            events.add(
                    new Event(
                            number++,
                            event.kind(),
                            event.sandboxId(),
                            event.token(),
                            event.durationNs(),
                            event.refuseReason()));
        }
        numbered.add(
                new Numbered(
                        "events",
                        message.pulseNumber(),
                        message.lastCommandApplied(),
                        first,
                        (int) (number - first)));
    }

    private void onReport(final WorkerReportDecoder message) {
        final List<Slot> slots = new ArrayList<>();
        for (final WorkerReportDecoder.SlotsDecoder slot : message.slots()) {
            slots.add(
                    new Slot(
                            slot.sandboxId(), slot.lastToken(), slot.runningToken(), slot.state()));
        }
        chunks.add(
                new Chunk(
                        message.reportId(),
                        message.chunk(),
                        message.last() == BooleanType.TRUE,
                        message.lastEventSent(),
                        slots));
    }

    @Override
    public void seekSession() {
        reconnects++;
    }

    @Override
    public boolean takesChunks(final long replyTo) {
        return callerTakesChunks;
    }

    @Override
    public boolean sendToCaller(final long replyTo, final DirectBuffer message, final int length) {
        assertEquals(StructureCheck.OK, StructureCheck.payload().check(message, 0, length));
        if (!callerTakes || deafCallers.contains(replyTo)) {
            return false;
        }
        final var header = new io.berth.schemas.payload.MessageHeaderDecoder().wrap(message, 0);
        switch (header.templateId()) {
            case ResultDecoder.TEMPLATE_ID -> {
                if (!callerTakesResults) {
                    return false;
                }
                final ResultDecoder result = new ResultDecoder();
                result.wrapAndApplyHeader(message, 0, header);
                replies.add(new Reply("result", result.token(), result.end()));
                lastResult = new byte[length];
                message.getBytes(0, lastResult);
            }
            case ResultOfferDecoder.TEMPLATE_ID ->
                    replies.add(
                            new Reply(
                                    "offer",
                                    new ResultOfferDecoder()
                                            .wrapAndApplyHeader(message, 0, header)
                                            .token(),
                                    null));
            case RunStatusDecoder.TEMPLATE_ID -> {
                final RunStatusDecoder status = new RunStatusDecoder();
                status.wrapAndApplyHeader(message, 0, header);
                replies.add(new Reply("status", status.token(), status.state()));
            }
            case BookingRefusedDecoder.TEMPLATE_ID -> {
                final BookingRefusedDecoder over = new BookingRefusedDecoder();
                over.wrapAndApplyHeader(message, 0, header);
                replies.add(
                        new Reply(
                                "over",
                                over.token(),
                                new Refusal(over.sequence(), over.reason(), over.lastRun())));
            }
            default -> {
                final RunRefusedDecoder refused = new RunRefusedDecoder();
                refused.wrapAndApplyHeader(message, 0, header);
                replies.add(new Reply("refused", refused.token(), refused.reason()));
            }
        }
        return true;
    }

    @Override
    public void halt(final HaltReason reason) {
        halted = reason;
    }

    @Override
    public void startSandbox(final StartSandboxDecoder command) {
        runtime.add("start " + command.sandboxId());
    }

    @Override
    public void stopSandbox(final long sandboxId) {
        runtime.add("stop " + sandboxId);
    }

    @Override
    public void run(final RunDecoder run, final RunInput input) {
        runtime.add("run " + run.sandboxId() + " " + run.token());
        lastLoan = isCallerLocal ? input.lendPayload() : null;
        begun.add(new Begun(run.sandboxId(), run.token(), run.sequence()));
    }

    @Override
    public boolean takesRunsAhead(final long sandboxId) {
        return takesRunsAhead;
    }

    @Override
    public void runAhead(
            final RunDecoder run, final RunInput input, final long ticket, final long beginByNs) {
        sentAhead.add(run.sequence());
    }

    @Override
    public boolean isLocal(final long replyTo) {
        return isCallerLocal;
    }

    @Override
    public boolean lendToCaller(
            final long replyTo, final DirectBuffer message, final int length, final byte[] result) {
        return lentResults.add(result);
    }

    @Override
    public void interrupt(final long sandboxId, final int sandboxSlot, final long token) {
        runtime.add("interrupt " + sandboxId + " " + token);
    }

    static Reply result(final long token, final RunEnd end) {
        return new Reply("result", token, end);
    }

    static Reply refused(final long token, final RefuseReason reason) {
        return new Reply("refused", token, reason);
    }

    static Reply over(
            final long token, final long run, final RefuseReason reason, final long lastRun) {
        return new Reply("over", token, new Refusal(run, reason, lastRun));
    }

    static Reply running(final long token) {
        return new Reply("status", token, RunState.RUNNING);
    }
}
