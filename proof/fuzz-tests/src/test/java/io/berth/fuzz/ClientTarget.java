package io.berth.fuzz;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientOutput;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Placement;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.ResolveFunctionDecoder;
import io.berth.wire.StructureCheck;
import java.util.HashSet;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * What a balancer and workers of any mind may tell a client: calls, cancels, lost sessions, time
 * and messages of both streams in any order. Every call ends once at most, and every one when the
 * client is closed.
 */
public final class ClientTarget implements ClientOutput {
    private static final int MAX_STEPS = 128;
    private static final int SLOTS = 4;
    private static final int QUEUED = 8;

    private final Echo echo = new Echo();
    private final MessageMaker egress = new MessageMaker(MessageCatalog.PROTOCOL, echo);
    private final MessageMaker answers = new MessageMaker(MessageCatalog.PAYLOAD, echo);
    private final Set<Long> open = new HashSet<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ClientProtocol protocol;
    private long nextRandom = 1;
    private long nowNs = 1_000_000_000L;
    private int refusals;
    private boolean sentRun;
    private long session;
    private int handle;

    private ClientTarget() {
        protocol =
                new ClientProtocol(
                        ClientSettings.defaults().withSlots(SLOTS, QUEUED),
                        this,
                        () -> nextRandom++);
        handle = protocol.function("t", "f");
    }

    /** Loads what the first input would have to wait for. */
    public static void fuzzerInitialize() {
        fuzzerTestOneInput(new byte[0]);
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        play(input);
    }

    /**
     * @return whether a payload was sent.
     */
    static boolean play(final byte[] input) {
        final ClientTarget target = new ClientTarget();
        target.run(new Steps(input));
        return target.sentRun;
    }

    private void run(final Steps steps) {
        for (int i = 0; i < MAX_STEPS && steps.hasNext(); i++) {
            step(steps);
            Findings.check(
                    protocol.openCalls() == open.size(),
                    "counts " + protocol.openCalls() + " open calls of " + open.size());
            Findings.check(open.size() <= SLOTS + QUEUED + 1, "calls above the bound");
        }
        protocol.close(nowNs);
        Findings.check(open.isEmpty(), "calls that did not end: " + open.size());
    }

    private void step(final Steps steps) {
        final int what = steps.u8();
        switch (what & 0xF) {
            case 0 -> invoke(steps);
            case 1 -> protocol.cancel(nowNs, open.isEmpty() ? what : open.iterator().next());
            case 2 -> {
                nowNs += steps.nanos();
                protocol.poll(nowNs);
            }
            case 3 -> protocol.onSessionConnected(nowNs, ++session);
            case 4 -> protocol.onSessionLost(nowNs);
            case 5 -> protocol.onNewLeader(nowNs, what >> 4);
            case 6 -> refusals = what >> 4;
            case 7, 8, 9 -> onAnswer(answers.next(steps));
            default -> onEgress(egress.next(steps));
        }
        protocol.poll(nowNs);
        protocol.nextWakeNs();
    }

    private void invoke(final Steps steps) {
        final int how = steps.u8();
        final InvokeRequest request =
                new InvokeRequest()
                        .payloadLength(4)
                        .safeToRepeat((how & 1) != 0)
                        .mayWait((how & 2) == 0)
                        .deadlineNs(1_000_000_000L * (1 + (how >> 4)));
        if ((how & 4) == 0) {
            request.functionHandle(handle);
        } else {
            request.functionId(77);
        }
        final long before = protocol.openCalls();
        final long callId = protocol.invoke(nowNs, request, null);
        if (protocol.openCalls() > before) {
            open.add(callId);
        }
    }

    private void onEgress(final byte[] message) {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        if (StructureCheck.protocol().check(buffer, 0, message.length) == StructureCheck.OK) {
            protocol.onBalancerMessage(nowNs, buffer, 0);
            echo.heard(MessageCatalog.PROTOCOL, buffer, 0, message.length);
        }
    }

    private void onAnswer(final byte[] message) {
        PayloadMessages.seal(message);
        protocol.onWorkerMessage(
                nowNs,
                (endpoint, name) -> true,
                new UnsafeBuffer(message),
                0,
                message.length,
                null);
    }

    private boolean takes() {
        if (refusals > 0) {
            refusals--;
            return false;
        }
        return true;
    }

    @Override
    public boolean sendToBalancer(
            final DirectBuffer message, final int length, final boolean isQuestion) {
        switch (header.wrap(message, 0).templateId()) {
            case ClientHelloDecoder.TEMPLATE_ID -> {
                final ClientHelloDecoder hello = new ClientHelloDecoder();
                hello.wrapAndApplyHeader(message, 0, header);
                echo.heard("nonceHigh", hello.nonceHigh());
                echo.heard("nonceLow", hello.nonceLow());
            }
            case InvokeDecoder.TEMPLATE_ID -> {
                final InvokeDecoder invoke = new InvokeDecoder();
                invoke.wrapAndApplyHeader(message, 0, header);
                echo.heard("clientId", invoke.clientId());
                echo.heard("requestSlot", invoke.requestSlot());
                echo.heard("sequence", invoke.sequence());
                echo.heard("functionId", invoke.functionId());
                echo.heard("payloadLength", invoke.payloadLength());
            }
            case ResolveFunctionDecoder.TEMPLATE_ID -> {
                final ResolveFunctionDecoder resolve = new ResolveFunctionDecoder();
                resolve.wrapAndApplyHeader(message, 0, header);
                echo.heard("correlationId", resolve.correlationId());
            }
            default -> {}
        }
        return takes();
    }

    @Override
    public boolean sendRun(final Placement placement, final Object attachment) {
        sentRun = true;
        echo.heard("invocationId", placement.invocationId);
        echo.heard("token", placement.token);
        return takes();
    }

    @Override
    public boolean sendResultAck(final Placement placement) {
        return takes();
    }

    @Override
    public void callEnded(final CallOutcome outcome) {
        Findings.check(
                outcome.end() != null && outcome.reason() != null, "an end without a reason");
        open.remove(outcome.callId());
    }
}
