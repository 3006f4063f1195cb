package io.berth.front.invoke;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.client.InvocationResult;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.wire.ResultAttributes;

/** The result of one attempt to call $LATEST, of which a test sets only what matters to it. */
public final class ResultDraft {
    public PlacementKind placementKind = PlacementKind.NONE;
    public long workerId;
    public long invocationId;
    public long retryAfterNs;
    public long placementLatencyNs;
    public long totalNs;
    public long runNs;
    public EndReason cause = EndReason.NONE;
    public long limitCurrent;
    public long limitAllowed;
    public String message = "";
    public String startProblem = "";

    public InvocationResult build(
            final ClientEnd end, final EndReason reason, final String payload) {
        return new InvocationResult(
                end,
                reason,
                payload.getBytes(UTF_8),
                placementKind,
                workerId,
                invocationId,
                1,
                retryAfterNs,
                placementLatencyNs,
                totalNs,
                runNs,
                cause,
                0,
                limitCurrent,
                limitAllowed,
                message,
                ResultAttributes.NONE,
                0,
                startProblem);
    }
}
