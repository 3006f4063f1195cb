package io.berth.fuzz;

import static io.berth.fuzz.TransferRig.OF_ONE_FUNCTION;
import static io.berth.fuzz.TransferRig.SLOTS;
import static io.berth.wire.PayloadLimits.INLINE;
import static io.berth.wire.PayloadLimits.REASSEMBLY;
import static io.berth.wire.PayloadLimits.WHOLE;
import static io.berth.wire.PayloadLimits.WINDOW;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.EndReason;
import io.berth.fuzz.TransferRig.Call;
import io.berth.fuzz.TransferRig.Run;
import io.berth.schemas.payload.CloseRunEncoder;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.wire.CallAttributes;
import io.berth.wire.ResultAttributes;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Limits and budgets of transfers, between a real client and a real worker. */
class TransferLimitsTest {
    private static final int BUDGET = 1 << 20;
    private static final long SECOND = 1_000_000_000L;
    private static final byte[] SMALL = {1, 2, 3};
    private static final CallAttributes LONGEST =
            new CallAttributes(
                    "r".repeat(128),
                    "a".repeat(512),
                    "t".repeat(1_024),
                    "ü".repeat(2_048),
                    true,
                    new CallAttributes.Attempt(-1, 2, 3));

    private TransferRig rig = new TransferRig(BUDGET);

    @Test
    void shouldReturnFromEverySeedOfTheFuzzer() {
        TransferTarget.seeds().forEach(seed -> assertEquals(1, TransferTarget.play(seed)));
    }

    @Test
    void shouldCarryTheLongestAttributesBothWays() {
        for (final int length : List.of(0, INLINE, INLINE + 1)) {
            final Call call = rig.call(new byte[length], false, LONGEST);
            final Run run = begun();
            final ResultAttributes said =
                    new ResultAttributes("€".repeat(300), "E", new byte[5_000]);
            rig.worker.onResultAttributes(run.sandboxId, 0, run.token, said);
            end(run, run.payload);

            assertEquals(LONGEST, run.attributes);
            assertEquals(said, call.attributes);
            assertEquals(length, call.result.length);
        }
        assertThrows(IllegalArgumentException.class, () -> LONGEST.withRequestId("ü".repeat(65)));
    }

    @Test
    void shouldTellTheTypeOfAnErrorToACallWithoutAttributes() {
        final Call tooLarge = call(false);
        end(begun(), new byte[WHOLE + 1]);
        assertEquals(ResultAttributes.TOO_LARGE, tooLarge.attributes.errorType());

        final ResultAttributes said = new ResultAttributes("", "ValueError", new byte[0]);
        final Call failed = call(false);
        final Run run = begun();
        rig.worker.onResultAttributes(run.sandboxId, 0, run.token, said);
        rig.end(run, false, SMALL);
        rig.settle();
        assertEquals(said, failed.attributes);
    }

    @Test
    void shouldKeepAQuietStreamForAClientThatSeeksNoLostResult() {
        rig = new TransferRig(BUDGET, ClientSettings.defaults().with(s -> s.resultWaitNs = 0));
        final Call call = rig.call(SMALL, true, CallAttributes.NONE);
        final Run run = begun();
        rig.write(run, SMALL);
        while (rig.nowNs < 10 * SECOND) {
            rig.settle();
            rig.nowNs += SECOND / 10;
        }
        assertNull(call.end);
        end(run, SMALL);
        assertEquals(2 * SMALL.length, call.streamed.size());
    }

    @Test
    void shouldInterruptAStreamThatAnOldClientCannotTake() {
        rig.clientVersion = 1;
        final Call call = call(false);
        rig.write(begun(), new byte[INLINE + 1]);
        assertTrue(begun().isInterrupted);
        end(begun(), SMALL);

        assertEquals(EndReason.FUNCTION_ERROR, call.reason);
        assertEquals(
                "result of 65537 bytes is above the limit of 65536",
                new String(call.result, UTF_8));
        assertSame(ResultAttributes.NONE, call.attributes, "it cannot read CloseRun");
    }

    @Test
    void shouldLetTransfersAboveTheBudgetWaitAtBothEnds() {
        rig = new TransferRig(REASSEMBLY);
        final byte[] largest = new byte[WHOLE];
        final List<Call> calls =
                Stream.generate(() -> rig.call(largest, false, LONGEST)).limit(SLOTS).toList();
        assertEquals(10L * WHOLE, rig.settle());
        assertEquals(SLOTS, rig.runs.size());

        List.copyOf(rig.runs).forEach(run -> rig.end(run, true, largest));
        rig.settle();

        calls.forEach(call -> assertEquals(WHOLE, call.result.length));
        pass(30 * SECOND);
        assertEquals(0, rig.worker.arrivingBytes() + rig.worker.keptResultBytes());
    }

    @Test
    void shouldHoldBackAFunctionWhileThereIsNoRoomToPutItsResultTogether() {
        call(false);
        final Run first = begun();
        call(false);
        final Run second = begun();
        rig.write(first, new byte[WINDOW]);
        rig.write(second, new byte[WINDOW]);
        rig.settle();
        assertEquals(List.of(WINDOW, 0), List.of(first.taken, second.taken));

        end(first, SMALL);

        assertEquals(WINDOW, second.taken);
    }

    @Test
    void shouldLeaveRoomForLongResultsBesideAFunctionThatPauses() {
        rig = new TransferRig(REASSEMBLY);
        for (int i = 1; i <= OF_ONE_FUNCTION + 1; i++) {
            rig.sandboxId = i;
            call(false);
            rig.write(begun(), new byte[WINDOW]);
        }
        assertEquals(WINDOW, begun().taken);
        assertEquals(6 + 1, rig.runs.stream().filter(run -> run.taken > 0).count());

        final Run next = rig.runs.get(6);
        end(begun(), SMALL);
        end(rig.runs.get(0), SMALL);
        assertEquals(WINDOW, next.taken);
    }

    @Test
    void shouldLeaveRoomForLongResultsBesideAStreamThatEndsWithAHugePart() {
        rig = new TransferRig(WHOLE);
        rig.sandboxId = 1;
        unread(3 * WHOLE);

        rig.sandboxId = OF_ONE_FUNCTION + 1;
        call(false);
        rig.write(begun(), new byte[WINDOW]);

        assertEquals(WINDOW, begun().taken);
    }

    @Test
    void shouldLeaveRoomForPayloadsBesideAFunctionWhoseUploadsAreSlow() {
        final byte[] largest = new byte[WHOLE];
        for (int i = 1; i <= OF_ONE_FUNCTION + 1; i++) {
            rig.sandboxId = i;
            rig.call(largest, false, LONGEST);
            rig.step();
            rig.toWorker.clear();
        }
        assertEquals((5 + 1L) * WHOLE, rig.worker.arrivingBytes());
    }

    @Test
    void shouldCountAPayloadUntilItsSandboxHasReadItOrNeverWill() {
        rig.borrows = true;
        final byte[] largest = new byte[WHOLE];
        for (int i = 1; i <= OF_ONE_FUNCTION; i++) {
            rig.sandboxId = i;
            rig.call(largest, false, LONGEST);
        }
        rig.settle();
        final List<Run> first = List.copyOf(rig.runs);
        assertEquals(5, first.size());

        first.get(0).loan.take();
        first.get(1).loan.open();
        end(first.get(1), SMALL);
        end(first.get(2), SMALL);
        assertEquals(7, rig.worker.counts().begun);

        first.get(1).loan.giveBack();
        assertEquals(5L * WHOLE, rig.settle());
        assertEquals(8, rig.worker.counts().begun);
    }

    @Test
    void shouldBeginNothingInASlotWhoseResultWaitsAboveTheBudget() {
        rig.sandboxId = 1;
        final Call slow = unread(2 * BUDGET);
        call(false);
        pass(SECOND);
        assertEquals(List.of(), rig.runs);

        slow.unread = 0;
        rig.settle();
        pass(2 * SECOND);

        assertEquals(2 * BUDGET, slow.streamed.size());
        assertEquals(1, rig.runs.size());
    }

    @Test
    void shouldDropResultsFarAboveTheBudgetAndThoseThatNobodyFetches() {
        unread(3 * BUDGET);
        unread(3 * BUDGET);
        assertEquals(1, rig.worker.counts().resultsDropped);

        rig.worker.poll(rig.nowNs + 3 * SECOND);

        assertEquals(0, rig.worker.keptResultBytes());
    }

    @Test
    void shouldUseTheMemoryOfAPayloadAgainOnlyWhenItsSandboxHasIt() {
        rig.borrows = true;
        final byte[] first = new byte[WINDOW];
        first[0] = 1;
        rig.call(first, false, LONGEST);
        final Run slow = begun();
        rig.call(new byte[WINDOW], false, LONGEST);
        begun();
        assertArrayEquals(first, slow.loan.take());

        rig.call(new byte[WINDOW - 1], false, LONGEST);

        assertArrayEquals(new byte[WINDOW - 1], begun().loan.take());
        assertEquals(2 * WINDOW, rig.worker.arrivingBytes());
    }

    @Test
    void shouldFetchADamagedChunkAgain() {
        final Call call = rig.call(new byte[WINDOW], false, LONGEST);
        rig.step();
        rig.poll();
        rig.toWorker.getFirst()[100] = 1;

        assertArrayEquals(call.payload, begun().payload);
        assertEquals(1, rig.worker.counts().malformed);
    }

    @Test
    void shouldNotBelieveAnEndBeforeTheLastByte() {
        final Call call = call(true);
        rig.write(begun(), SMALL);
        rig.end(begun(), true, null);
        new CloseRunEncoder()
                .wrapAndApplyHeader(
                        new UnsafeBuffer(rig.toClient.getLast()), 0, new MessageHeaderEncoder())
                .transferLength(SMALL.length + 1);
        rig.settle();

        assertNull(call.end);
        assertEquals(1, rig.client.malformed());
    }

    private Call unread(final int length) {
        final Call call = call(true);
        call.unread = WINDOW;
        end(begun(), new byte[length]);
        return call;
    }

    private Call call(final boolean wantsStream) {
        return rig.call(SMALL, wantsStream, CallAttributes.NONE);
    }

    private Run begun() {
        rig.settle();
        return rig.runs.get(rig.runs.size() - 1);
    }

    private void end(final Run run, final byte[] result) {
        rig.end(run, true, result);
        rig.settle();
    }

    private void pass(final long durationNs) {
        rig.nowNs += durationNs;
        rig.settle();
    }
}
