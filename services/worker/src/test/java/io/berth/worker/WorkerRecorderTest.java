package io.berth.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEncoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.BookingMark;
import io.berth.worker.history.History;
import io.berth.worker.history.RecordKind;
import io.berth.worker.history.ResultHash;
import io.berth.worker.history.RunOutcome;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class WorkerRecorderTest {
    private record Told(
            RecordKind kind, int small, long a, long b, long c, long d, long e, long f) {}

    private static final byte[] RESULT = {1, 2, 3};

    private final List<Told> told = new ArrayList<>();
    private final WorkerRecorder recorder =
            new WorkerRecorder(
                    new History() {
                        @Override
                        protected void append(
                                final RecordKind kind,
                                final int small,
                                final long a,
                                final long b,
                                final long c,
                                final long d,
                                final long e,
                                final long f) {
                            told.add(new Told(kind, small, a, b, c, d, e, f));
                        }

                        @Override
                        public void close() {}
                    },
                    "w");

    private static RunDecoder run(final long payloadLength) {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[512]);
        new RunEncoder()
                .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .token(10)
                .invocationId(20)
                .clientId(30)
                .sandboxId(40)
                .sandboxSlot(2)
                .sequence(50)
                .timeoutNs(60)
                .payloadLength(payloadLength)
                .putBody(RESULT, 0, 0);
        return new RunDecoder().wrapAndApplyHeader(message, 0, new MessageHeaderDecoder());
    }

    @Test
    void shouldRecordTheNumberOfARunUnderABooking() {
        recorder.onBegun(run(BookingMark.of(1_000_000_000L)), 70);
        recorder.onStuck(10, 50, RunEnd.TIMED_OUT, RESULT);
        recorder.onEnded(10, 50, RunEnd.COMPLETED, RESULT);

        final long hash = ResultHash.of(RESULT);
        assertEquals(
                List.of(
                        new Told(RecordKind.BEGAN_BOOKED, 2, 10, 20, 30, 40, 50, 60),
                        new Told(
                                RecordKind.STUCK,
                                RunOutcome.TIMED_OUT.code(),
                                10,
                                hash,
                                50,
                                0,
                                0,
                                0),
                        new Told(
                                RecordKind.ENDED,
                                RunOutcome.COMPLETED.code(),
                                10,
                                hash,
                                50,
                                0,
                                0,
                                0)),
                told);
    }

    @Test
    void shouldRecordOtherRunsAsEver() {
        recorder.onBegun(run(0), 70);
        recorder.onEnded(10, 0, RunEnd.COMPLETED, RESULT);

        assertEquals(
                List.of(
                        new Told(RecordKind.BEGAN, 2, 10, 20, 30, 40, 70, 60),
                        new Told(
                                RecordKind.ENDED,
                                RunOutcome.COMPLETED.code(),
                                10,
                                ResultHash.of(RESULT),
                                0,
                                0,
                                0,
                                0)),
                told);
    }
}
