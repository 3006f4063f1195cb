package io.berth.front.page;

import io.berth.client.ExplainedCall;
import io.berth.client.explain.CallStory;
import io.berth.control.RecentCalls;
import io.berth.schemas.protocol.ExplainedCallDecoder;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.RecordFields;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A function's recent calls and rejections, newest first, in the words of {@code berth explain}.
 */
record CallList(List<Call> calls) {
    /**
     * A call, or a booking with all its calls.
     *
     * @param function {@code NAME} or {@code NAME:VERSION}.
     * @param runNs -1 if it is unknown.
     * @param bookedCalls the calls that a booking has run, or -1 if this is no booking.
     * @param explanation sentences by their heading.
     */
    record Call(
            String id,
            String function,
            InvocationState state,
            RejectReason reason,
            PlacementKind placement,
            long ageNs,
            long waitedNs,
            long runNs,
            long bookedCalls,
            Map<String, String> explanation) {}

    static CallList of(final RecentCalls recent) {
        return new CallList(
                recent.messages().stream()
                        .map(CallList::decode)
                        .sorted(Comparator.comparingLong(Call::ageNs))
                        .toList());
    }

    private static Call decode(final byte[] message) {
        final ExplainedCall call =
                RecordFields.read(
                        ExplainedCall.class,
                        new ExplainedCallDecoder()
                                .wrapAndApplyHeader(
                                        new UnsafeBuffer(message), 0, new MessageHeaderDecoder()));
        final CallStory story = new CallStory(call);
        return new Call(
                call.id().toString(),
                call.functionName(),
                call.state(),
                call.obstacle().reason(),
                call.kind(),
                call.arrivedAgoNs(),
                story.waitedNs(),
                call.runNs(),
                call.booking() ? call.lastRun() : -1,
                story.answers());
    }
}
