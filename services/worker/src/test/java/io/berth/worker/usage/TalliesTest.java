package io.berth.worker.usage;

import static io.berth.worker.usage.Counted.start;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.control.activity.CallStats;
import io.berth.control.activity.FunctionVersion;
import io.berth.control.activity.Increment;
import io.berth.schemas.payload.RunEnd;
import io.berth.worker.protocol.CallMeter;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TalliesTest {
    private final List<Increment> increments = new ArrayList<>();
    private final Tallies tallies = new Tallies(increments::addAll);

    @Test
    void shouldHandOverEachCountOnceAndOnTimeEvenIfItsSandboxIsGone() {
        final CallMeter.Tally first = tallies.open(start("f:3", "shop"));
        final CallMeter.Tally second = tallies.open(start("f:3", "shop"));
        first.onStarted(false);
        second.onStarted(true);
        first.onRan(RunEnd.COMPLETED, 125_000);
        first.onRan(RunEnd.CANCELLED, 125_000);
        second.onRan(RunEnd.FAILED, 125_001);
        second.onRan(RunEnd.TIMED_OUT, 500_000);
        first.onCpu(9);
        first.onMemory(70);
        second.onMemory(50);
        first.close();
        second.close();

        tallies.poll(0);
        assertEquals(1, tallies.untilDueNs(Tallies.BATCH_NS - 1, 1_000));
        tallies.poll(Tallies.BATCH_NS - 1);
        assertEquals(List.of(), increments);
        tallies.poll(Tallies.BATCH_NS);
        tallies.flush();
        assertEquals(
                List.of(
                        new Increment(
                                new FunctionVersion("shop", "f", 3),
                                256,
                                new CallStats(
                                        4, 2, 1, 1, 0, 875_001, 9, 70, new long[] {2, 1, 1}))),
                increments);
    }

    @Test
    void shouldBillATrialToItsFunctionWithoutCountingItsFailure() {
        final CallMeter.Tally trial = tallies.open(start("f:0", "shop"));
        trial.onCpu(9);
        trial.onStartFailed();
        tallies.flush();

        assertEquals(
                List.of(
                        new Increment(
                                new FunctionVersion("shop", "f", 0),
                                256,
                                new CallStats(0, 0, 0, 0, 0, 0, 9, 0, new long[0]))),
                increments);
    }
}
