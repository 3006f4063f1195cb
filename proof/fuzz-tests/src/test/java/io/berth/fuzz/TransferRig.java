package io.berth.fuzz;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.ClientOutput;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Placement;
import io.berth.client.transport.RunPublisher;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.protocol.ClientWelcomeEncoder;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.PlacedEncoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.schemas.protocol.StartSandboxEncoder;
import io.berth.schemas.protocol.WorkerWelcomeEncoder;
import io.berth.wire.CallAttributes;
import io.berth.wire.ResultAttributes;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.PayloadLoan;
import io.berth.worker.protocol.RunInput;
import io.berth.worker.protocol.SandboxRuntime;
import io.berth.worker.protocol.WorkerOutput;
import io.berth.worker.protocol.WorkerProtocol;
import io.berth.worker.protocol.WorkerSettings;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A real client and a real worker with the messages between them, and the least of a balancer. */
final class TransferRig {
    static final int SLOTS = 16;

    /** Sandboxes above this have a function each. */
    static final int OF_ONE_FUNCTION = 10;

    private static final long FOR_EVER_NS = 1L << 55;

    /** Every random number; so ids of transfers are near each other, and can be mixed up. */
    private static final long CHANCE = 7;

    /** What a caller has sent and got. */
    static final class Call {
        final ByteArrayOutputStream streamed = new ByteArrayOutputStream();
        byte[] payload;
        long id;
        int unread;
        ClientEnd end;
        EndReason reason;
        byte[] result;
        ResultAttributes attributes;
        String text;
    }

    /** What a sandbox was given and told. */
    static final class Run {
        long sandboxId;
        long token;
        byte[] payload;
        CallAttributes attributes;
        PayloadLoan loan;
        int taken;
        boolean isInterrupted;
    }

    final Deque<byte[]> toWorker = new ArrayDeque<>();
    final Deque<byte[]> toClient = new ArrayDeque<>();
    final List<Run> runs = new ArrayList<>();
    final ClientProtocol client;
    final WorkerProtocol worker;
    long nowNs;

    int clientVersion = 2;

    /** Whether sandboxes leave large payloads with the worker, until a test takes them. */
    boolean borrows;

    /** Where calls are placed; 0: each request slot has its own. */
    long sandboxId;

    private final Deque<DirectBuffer> placements = new ArrayDeque<>();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private long token;

    TransferRig(final long resultBudgetBytes) {
        this(resultBudgetBytes, ClientSettings.defaults());
    }

    TransferRig(final long resultBudgetBytes, final ClientSettings ofClient) {
        final WorkerSettings settings =
                WorkerSettings.defaults("w", "127.0.0.1:4000", 0, 1_024, SLOTS)
                        .with(
                                s -> {
                                    s.resultBudgetBytes = resultBudgetBytes;
                                    s.unansweredNs = FOR_EVER_NS;
                                });
        final WorkerSide side = new WorkerSide();
        worker = new WorkerProtocol(settings, side, side, run -> true, () -> CHANCE);
        worker.onConnected(0);
        worker.poll(0);
        final UnsafeBuffer message = newMessage();
        new WorkerWelcomeEncoder()
                .wrapAndApplyHeader(message, 0, header)
                .egressNumber(1)
                .nonceHigh(CHANCE)
                .nonceLow(CHANCE)
                .workerId(1)
                .registrationEpoch(1)
                .leaseNs(FOR_EVER_NS);
        worker.onBalancerMessage(0, message, 0);
        for (int id = 1; id <= SLOTS; id++) {
            new StartSandboxEncoder()
                    .wrapAndApplyHeader(message, 0, header)
                    .egressNumber(id + 1)
                    .workerId(1)
                    .registrationEpoch(1)
                    .commandNumber(id)
                    .sandboxId(id)
                    .functionId(Math.max(id, OF_ONE_FUNCTION))
                    .sandboxSlots(1)
                    .kind(SandboxKind.SYNTHETIC);
            worker.onBalancerMessage(0, message, 0);
            worker.onSandboxStarted(0, id);
        }
        client =
                new ClientProtocol(
                        ofClient.withSlots(SLOTS, 0).withBookings(false),
                        new ClientSide(),
                        () -> CHANCE);
        client.onSessionConnected(0, 1);
        new ClientWelcomeEncoder()
                .wrapAndApplyHeader(message, 0, header)
                .egressNumber(1)
                .nonceHigh(CHANCE)
                .nonceLow(CHANCE)
                .clientId(1)
                .slotsGranted(SLOTS);
        client.onBalancerMessage(0, message, 0);
    }

    Call call(final byte[] payload, final boolean wantsStream, final CallAttributes attributes) {
        final Call call = new Call();
        call.payload = payload;
        call.id =
                client.invoke(
                        nowNs,
                        new InvokeRequest()
                                .functionId(1)
                                .payloadLength(payload.length)
                                .wantsStream(wantsStream)
                                .attributes(attributes),
                        call);
        poll();
        return call;
    }

    void write(final Run run, final byte[] part) {
        worker.onResultPart(nowNs, run.sandboxId, 0, run.token, part);
    }

    void end(final Run run, final boolean returned, final byte[] result) {
        runs.remove(run);
        worker.onRunEnded(nowNs, run.sandboxId, 0, run.token, returned, result);
    }

    void poll() {
        while (!placements.isEmpty()) {
            client.onBalancerMessage(nowNs, placements.poll(), 0);
        }
        client.poll(nowNs);
        worker.poll(nowNs);
    }

    /** The oldest message of each way arrives. @return whether there was one. */
    boolean step() {
        poll();
        final byte[] there = toWorker.poll();
        if (there != null) {
            worker.onCallerMessage(nowNs, 1, new UnsafeBuffer(there), 0, there.length);
        }
        final byte[] back = toClient.poll();
        if (back != null) {
            client.onWorkerMessage(
                    nowNs, (endpoint, name) -> true, new UnsafeBuffer(back), 0, back.length, null);
        }
        return there != null || back != null;
    }

    /** Until nothing moves without time. @return the most memory that payloads took. */
    long settle() {
        long most = 0;
        while (step()) {
            most = Math.max(most, worker.arrivingBytes());
        }
        return most;
    }

    private static UnsafeBuffer newMessage() {
        return new UnsafeBuffer(new byte[512]);
    }

    private static byte[] copy(final DirectBuffer buffer, final int offset, final int length) {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }

    private final class ClientSide implements ClientOutput {
        private final RunPublisher publisher =
                new RunPublisher(
                        (now, to, incarnation, buffer, length) ->
                                toWorker.add(copy(buffer, 0, length)));

        @Override
        public boolean sendToBalancer(
                final DirectBuffer message, final int length, final boolean isQuestion) {
            final MessageHeaderDecoder read = new MessageHeaderDecoder().wrap(message, 0);
            if (read.templateId() == InvokeDecoder.TEMPLATE_ID) {
                final InvokeDecoder invoke =
                        new InvokeDecoder().wrapAndApplyHeader(message, 0, read);
                placements.add(
                        new PlacedEncoder()
                                .wrapAndApplyHeader(newMessage(), 0, header)
                                .token(++token)
                                .egressNumber(token + 1)
                                .clientId(1)
                                .requestSlot(invoke.requestSlot())
                                .sequence(invoke.sequence())
                                .invocationId(token)
                                .sandboxId(sandboxId == 0 ? invoke.requestSlot() + 1 : sandboxId)
                                .workerId(1)
                                .incarnation(CHANCE)
                                .timeoutNs(20_000_000_000L)
                                .payloadLength(invoke.payloadLength())
                                .endpoint("127.0.0.1:4000")
                                .workerName("w1")
                                .buffer());
            }
            return true;
        }

        @Override
        public int versionOf(final Placement placement) {
            return 2;
        }

        @Override
        public boolean sendRun(final Placement placement, final Object call) {
            final byte[] payload = ((Call) call).payload;
            return publisher.run(0, placement, new UnsafeBuffer(payload), 0, payload.length);
        }

        @Override
        public boolean sendOpenRun(
                final Placement placement,
                final Object call,
                final InvokeRequest request,
                final long payloadId) {
            return publisher.openRun(
                    0, placement, request, payloadId, new UnsafeBuffer(((Call) call).payload), 0);
        }

        @Override
        public boolean sendResultAck(final Placement placement) {
            return publisher.resultAck(0, placement);
        }

        @Override
        public boolean sendBulk(final Placement to, final DirectBuffer message, final int length) {
            return toWorker.add(copy(message, 0, length));
        }

        @Override
        public void viewPayload(final Object call, final DirectBuffer view) {
            view.wrap(((Call) call).payload);
        }

        @Override
        public void resultPart(
                final Object call, final DirectBuffer buffer, final int offset, final int length) {
            Findings.check(((Call) call).end == null, "a part after the end");
            ((Call) call).streamed.writeBytes(copy(buffer, offset, length));
        }

        @Override
        public int resultUnread(final Object call) {
            return ((Call) call).unread;
        }

        @Override
        public void callEnded(final CallOutcome outcome) {
            final Call call = (Call) outcome.attachment();
            Findings.check(call.end == null, "a call ends twice");
            call.end = outcome.end();
            call.reason = outcome.reason();
            call.result = outcome.resultBytes();
            call.attributes = outcome.attributes();
            call.text = outcome.text("t/f");
        }
    }

    private final class WorkerSide implements WorkerOutput, SandboxRuntime {
        @Override
        public boolean sendToBalancer(final DirectBuffer message, final int length) {
            return true;
        }

        @Override
        public boolean sendToCaller(final long to, final DirectBuffer message, final int length) {
            return toClient.add(copy(message, 0, length));
        }

        @Override
        public boolean takesChunks(final long replyTo) {
            return clientVersion > 1;
        }

        @Override
        public void run(final RunDecoder placement, final RunInput input) {
            final Run run = new Run();
            run.sandboxId = placement.sandboxId();
            run.token = placement.token();
            run.attributes = input.attributes();
            run.payload = input.takePayload();
            run.loan = borrows ? input.lendPayload() : null;
            runs.add(run);
        }

        @Override
        public void resultTaken(
                final long sandbox, final int slot, final long of, final int bytes) {
            in(sandbox).taken += bytes;
        }

        @Override
        public void interrupt(final long sandbox, final int slot, final long of) {
            in(sandbox).isInterrupted = true;
        }

        private Run in(final long sandbox) {
            return runs.stream().filter(run -> run.sandboxId == sandbox).findFirst().orElseThrow();
        }

        @Override
        public void seekSession() {}

        @Override
        public void halt(final HaltReason reason) {}

        @Override
        public void startSandbox(final StartSandboxDecoder command) {}

        @Override
        public void stopSandbox(final long sandbox) {}
    }
}
