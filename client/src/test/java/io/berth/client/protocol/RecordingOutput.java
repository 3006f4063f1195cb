package io.berth.client.protocol;

import io.berth.schemas.protocol.CancelDecoder;
import io.berth.schemas.protocol.ClientGoodbyeDecoder;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.ClientResyncDecoder;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.InvokeWithDecoder;
import io.berth.schemas.protocol.ListHomesDecoder;
import io.berth.schemas.protocol.ReleaseDecoder;
import io.berth.schemas.protocol.ResolveFunctionDecoder;
import io.berth.schemas.protocol.ResolveRouteDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes down what the protocol says, one line each; can refuse everything, as a transport under
 * back pressure does.
 */
final class RecordingOutput extends DecodingOutput {
    /** The end of a call, copied. */
    record End(
            long callId,
            Object attachment,
            ClientEnd end,
            EndReason reason,
            long retryAfterNs,
            int requestSlot,
            long sequence,
            int attempts,
            String result) {}

    final List<String> sent = new ArrayList<>();
    final List<End> ends = new ArrayList<>();
    int abandonChecks;
    int workerVersion = 1;
    PingResult pings = PingResult.UNSUPPORTED;
    final List<Long> nonces = new ArrayList<>();
    boolean refusing;

    /** The worker can't be reached: no payload leaves, the rest does. */
    boolean refusingRuns;

    Runnable onEnd = () -> {};

    Consumer<CallOutcome> onOutcome = outcome -> {};

    /** Ids of invocations, in the order told. */
    final List<Long> known = new ArrayList<>();

    /**
     * @return what was sent since the last call.
     */
    List<String> take() {
        final List<String> taken = List.copyOf(sent);
        sent.clear();
        return taken;
    }

    private boolean say(final String line) {
        if (!refusing) {
            sent.add(line);
        }
        return !refusing;
    }

    @Override
    protected boolean onHello(final ClientHelloDecoder message) {
        nonces.clear();
        nonces.add(message.nonceHigh());
        nonces.add(message.nonceLow());
        return say(
                "hello client="
                        + message.clientId()
                        + " secret="
                        + message.secretHigh()
                        + ","
                        + message.secretLow()
                        + " token="
                        + message.highestTokenSeen()
                        + " epoch="
                        + message.cellEpochSeen()
                        + " slots="
                        + message.slotsWanted());
    }

    @Override
    protected boolean onInvoke(final InvokeDecoder message) {
        return say(
                "invoke client="
                        + message.clientId()
                        + " "
                        + message.requestSlot()
                        + "/"
                        + message.sequence()
                        + " function="
                        + message.functionId()
                        + " deadline="
                        + message.deadlineNs()
                        + " payload="
                        + message.payloadLength()
                        + " flags="
                        + message.flags().getRaw()
                        + " priority="
                        + message.priority()
                        + " zone="
                        + message.zone());
    }

    @Override
    protected boolean onInvokeWith(final InvokeWithDecoder message) {
        return say(
                "ask "
                        + message.requestSlot()
                        + "/"
                        + message.sequence()
                        + " home="
                        + message.homeId());
    }

    @Override
    protected boolean onListHomes(final ListHomesDecoder message) {
        return say("list " + message.correlationId());
    }

    @Override
    protected boolean onCancel(final CancelDecoder message) {
        return say("cancel " + message.requestSlot() + "/" + message.sequence());
    }

    @Override
    protected boolean onRelease(final ReleaseDecoder message) {
        return say(
                "release "
                        + message.requestSlot()
                        + "/"
                        + message.sequence()
                        + " token="
                        + message.token());
    }

    @Override
    protected boolean onResync(final ClientResyncDecoder message) {
        final StringBuilder line = new StringBuilder("resync");
        for (final ClientResyncDecoder.RequestsDecoder request : message.requests()) {
            line.append(' ').append(request.requestSlot()).append('/').append(request.sequence());
        }
        return say(line.toString());
    }

    @Override
    protected boolean onResolve(final ResolveFunctionDecoder message) {
        return say(
                "resolve "
                        + message.correlationId()
                        + " "
                        + message.tenant()
                        + "/"
                        + message.name());
    }

    @Override
    protected boolean onResolveRoute(final ResolveRouteDecoder message) {
        return say(
                "route " + message.correlationId() + " " + message.tenant() + "/" + message.name());
    }

    @Override
    protected boolean onGoodbye(final ClientGoodbyeDecoder message) {
        return say("goodbye " + message.clientId());
    }

    @Override
    public boolean sendRun(final Placement placement, final Object attachment) {
        return !refusingRuns
                && say(
                        "run "
                                + placement.requestSlot
                                + "/"
                                + placement.sequence
                                + " token="
                                + placement.token
                                + " to="
                                + placement.endpoint
                                + " payload="
                                + attachment);
    }

    @Override
    public boolean isAbandoned(final Object attachment) {
        abandonChecks++;
        return attachment.equals("abandoned");
    }

    @Override
    public boolean sendResultAck(final Placement placement) {
        return say("ack token=" + placement.token);
    }

    @Override
    public void invocationKnown(
            final long callId, final Object attachment, final long invocationId) {
        known.add(invocationId);
    }

    @Override
    public void callEnded(final CallOutcome outcome) {
        onOutcome.accept(outcome);
        ends.add(
                new End(
                        outcome.callId(),
                        outcome.attachment(),
                        outcome.end(),
                        outcome.reason(),
                        outcome.retryAfterNs(),
                        outcome.requestSlot(),
                        outcome.sequence(),
                        outcome.attempts(),
                        null == outcome.result()
                                ? null
                                : outcome.result()
                                        .getStringWithoutLengthUtf8(
                                                outcome.resultOffset(), outcome.resultLength())));
        onEnd.run();
    }

    @Override
    public int versionOf(final Placement placement) {
        return workerVersion;
    }

    @Override
    public PingResult sendPing(final Placement placement) {
        if (pings == PingResult.SENT) {
            say("ping " + placement.workerId);
        }
        return pings;
    }
}
