package io.berth.fuzz;

import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.schemas.protocol.WorkerEventsDecoder;
import io.berth.schemas.protocol.WorkerHelloDecoder;
import io.berth.schemas.protocol.WorkerPulseDecoder;
import io.berth.schemas.protocol.WorkerResyncDecoder;
import io.berth.wire.BookingMark;
import io.berth.wire.StructureCheck;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.LoadListener;
import io.berth.worker.protocol.RunInput;
import io.berth.worker.protocol.SandboxRuntime;
import io.berth.worker.protocol.WorkerOutput;
import io.berth.worker.protocol.WorkerProtocol;
import io.berth.worker.protocol.WorkerSettings;
import io.berth.worker.transport.BalancerAdapter;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a balancer, callers, sandboxes and a CPU meter of any mind may tell a worker, in any order.
 * No slot runs two at a time, and what is kept stays within its bounds.
 */
public final class WorkerTarget implements WorkerOutput, SandboxRuntime {
    /** The step that is a round of the CPU meter. */
    static final int METER = 15;

    private static final int MAX_STEPS = 128;
    private static final int MAX_SANDBOXES = 8;
    private static final long RESULT_BUDGET = 4_096;

    private final Echo echo = new Echo();
    private final MessageMaker balancer = new MessageMaker(MessageCatalog.PROTOCOL, echo);
    private final MessageMaker caller = new MessageMaker(MessageCatalog.PAYLOAD, echo);
    private final Map<String, long[]> running = new LinkedHashMap<>();
    private final LinkedHashMap<Long, Boolean> sandboxes = new LinkedHashMap<>();

    /** Tokens whose certificate was found good once, which is enough for all runs of a booking. */
    private final Set<Long> certified = new HashSet<>();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final WorkerProtocol protocol;
    private final BalancerAdapter balancerAdapter;
    private long nextRandom = 1;
    private long nowNs = 1_000_000_000L;
    private int refusals;
    private boolean begun;
    private boolean hasReported;
    private boolean macIsGood = true;

    private WorkerTarget() {
        final WorkerSettings settings =
                WorkerSettings.defaults("w", "127.0.0.1:4000", 1, 1_024, MAX_SANDBOXES)
                        .with(
                                s -> {
                                    s.resultKeptNs = 30_000_000_000L;
                                    s.resultBudgetBytes = RESULT_BUDGET;
                                });
        protocol = new WorkerProtocol(settings, this, this, this::verify, () -> nextRandom++);
        balancerAdapter = new BalancerAdapter(protocol);
    }

    private boolean verify(final RunDecoder run) {
        if (macIsGood) {
            certified.add(run.token());
        }
        return macIsGood;
    }

    /** Loads what the first input would have to wait for. */
    public static void fuzzerInitialize() {
        fuzzerTestOneInput(new byte[0]);
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        play(input);
    }

    /**
     * @return whether a run has begun.
     */
    static boolean play(final byte[] input) {
        final WorkerTarget target = new WorkerTarget();
        target.run(new Steps(input));
        return target.begun;
    }

    /** Whether a pulse has carried load. */
    static boolean reports(final byte[] input) {
        final WorkerTarget target = new WorkerTarget();
        target.run(new Steps(input));
        return target.hasReported;
    }

    private void run(final Steps steps) {
        for (int i = 0; i < MAX_STEPS && steps.hasNext(); i++) {
            step(steps);
            Findings.check(
                    protocol.keptResultBytes() <= RESULT_BUDGET,
                    "keeps " + protocol.keptResultBytes() + " bytes of results");
            Findings.check(
                    protocol.sandboxes() <= MAX_STEPS,
                    "keeps " + protocol.sandboxes() + " sandboxes");
        }
        protocol.drain(nowNs);
        for (int i = 0; i < 8; i++) {
            nowNs += 10_000_000_000L;
            protocol.poll(nowNs);
        }
    }

    private void step(final Steps steps) {
        final int what = steps.u8();
        switch (what & 0xF) {
            case 0 -> balancerAdapter.onConnected(nowNs, what, what);
            case 1 -> balancerAdapter.onDisconnected(nowNs);
            case 2 -> balancerAdapter.onNewLeader(nowNs, what >> 4);
            case 3 -> {
                nowNs += steps.nanos();
                protocol.poll(nowNs);
            }
            case 4 -> refusals = what >> 4;
            case 5 -> sandboxSays(what >> 4);
            case 6 -> runEnds(what >> 4, steps.bytes(steps.u8()));
            case 7, 8, 9 -> onCaller(what >> 4, caller.next(steps));
            case 10 -> macIsGood = (what & 0x10) == 0;
            case METER -> meterSays(what >> 4, steps);
            default -> onBalancer(balancer.next(steps));
        }
        protocol.poll(nowNs);
    }

    private void meterSays(final int what, final Steps steps) {
        final LoadListener load = protocol.load();
        final long cpuNs = MessageMaker.nextEdge(steps);
        final long waitNs = MessageMaker.nextEdge(steps);
        sandboxes.keySet().forEach(id -> load.onSandboxCpu(id, cpuNs, waitNs, (what & 1) != 0));
        load.onHostFault((what & 2) != 0);
        load.onHostCpu(
                nowNs,
                (int) MessageMaker.nextEdge(steps),
                (int) MessageMaker.nextEdge(steps),
                (int) MessageMaker.nextEdge(steps),
                (int) MessageMaker.nextEdge(steps));
    }

    private void sandboxSays(final int what) {
        if (sandboxes.isEmpty()) {
            protocol.onSandboxStarted(nowNs, what);
            return;
        }
        final long sandboxId = sandboxes.keySet().iterator().next();
        sandboxes.remove(sandboxId);
        sandboxes.put(sandboxId, true);
        switch (what % 3) {
            case 0 -> protocol.onSandboxStarted(nowNs, sandboxId);
            case 1 -> protocol.onSandboxStopped(nowNs, sandboxId);
            default -> protocol.onSandboxStartFailed(nowNs, sandboxId);
        }
        if (what % 3 != 0) {
            sandboxes.remove(sandboxId);
            running.keySet().removeIf(key -> key.startsWith(sandboxId + "/"));
        }
    }

    private void runEnds(final int what, final byte[] result) {
        if (running.isEmpty()) {
            protocol.onRunEnded(nowNs, what, what, what, true, result);
            return;
        }
        final String key = running.keySet().iterator().next();
        final long[] run = running.remove(key);
        protocol.onRunEnded(nowNs, run[0], (int) run[1], run[2], (what & 1) == 0, result);
    }

    private void onBalancer(final byte[] message) {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        if (StructureCheck.protocol().check(buffer, 0, message.length) == StructureCheck.OK) {
            echo.heard(MessageCatalog.PROTOCOL, buffer, 0, message.length);
            final int templateId = (int) MessageType.get(buffer, 2, 2);
            balancerAdapter.onMessage(nowNs, templateId, buffer, 0, message.length);
        }
    }

    private void onCaller(final long replyTo, final byte[] message) {
        PayloadMessages.seal(message);
        protocol.onCallerMessage(nowNs, replyTo, new UnsafeBuffer(message), 0, message.length);
        echo.heard(MessageCatalog.PAYLOAD, new UnsafeBuffer(message), 0, message.length);
    }

    private boolean takes() {
        if (refusals > 0) {
            refusals--;
            return false;
        }
        return true;
    }

    @Override
    public boolean sendToBalancer(final DirectBuffer message, final int length) {
        Findings.check(
                StructureCheck.protocol().check(message, 0, length) == StructureCheck.OK,
                "a message to the balancer is not sound");
        switch (header.wrap(message, 0).templateId()) {
            case WorkerHelloDecoder.TEMPLATE_ID -> {
                final WorkerHelloDecoder hello = new WorkerHelloDecoder();
                hello.wrapAndApplyHeader(message, 0, header);
                echo.heard("nonceHigh", hello.nonceHigh());
                echo.heard("nonceLow", hello.nonceLow());
                echo.heard("incarnation", hello.incarnation());
            }
            case WorkerPulseDecoder.TEMPLATE_ID -> {
                final WorkerPulseDecoder pulse = new WorkerPulseDecoder();
                pulse.wrapAndApplyHeader(message, 0, header);
                said(pulse.workerId(), pulse.registrationEpoch(), pulse.pulseNumber());
                hasReported |= header.version() >= WorkerPulseDecoder.coresSinceVersion();
            }
            case WorkerEventsDecoder.TEMPLATE_ID -> {
                final WorkerEventsDecoder events = new WorkerEventsDecoder();
                events.wrapAndApplyHeader(message, 0, header);
                said(events.workerId(), events.registrationEpoch(), events.pulseNumber());
                final long first = events.firstEventNumber();
                echo.heard("lastEventApplied", first + events.events().count() - 1);
            }
            case WorkerResyncDecoder.TEMPLATE_ID -> {
                final WorkerResyncDecoder resync = new WorkerResyncDecoder();
                resync.wrapAndApplyHeader(message, 0, header);
                said(resync.workerId(), resync.registrationEpoch(), resync.pulseNumber());
            }
            default -> {}
        }
        return takes();
    }

    private void said(final long workerId, final long registrationEpoch, final long pulseNumber) {
        echo.heard("workerId", workerId);
        echo.heard("registrationEpoch", registrationEpoch);
        echo.heard("pulseNumber", pulseNumber);
    }

    @Override
    public void seekSession() {}

    @Override
    public boolean sendToCaller(final long replyTo, final DirectBuffer message, final int length) {
        return takes();
    }

    @Override
    public void halt(final HaltReason reason) {}

    @Override
    public void startSandbox(final StartSandboxDecoder command) {
        sandboxes.put(command.sandboxId(), false);
    }

    @Override
    public void stopSandbox(final long sandboxId) {}

    @Override
    public void run(final RunDecoder run, final RunInput input) {
        final long sandboxId = run.sandboxId();
        final int sandboxSlot = run.sandboxSlot();
        final String slot = sandboxId + "/" + sandboxSlot;
        Findings.check(!running.containsKey(slot), "a slot that runs is given another run");
        final boolean isBooked = BookingMark.isBooking(run.payloadLength());
        Findings.check(
                macIsGood || isBooked && certified.contains(run.token()),
                "a run begun without a certificate");
        begun = true;
        running.put(slot, new long[] {sandboxId, sandboxSlot, run.token()});
    }

    @Override
    public void interrupt(final long sandboxId, final int sandboxSlot, final long token) {}
}
