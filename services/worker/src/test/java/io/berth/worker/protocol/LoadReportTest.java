package io.berth.worker.protocol;

import static io.berth.worker.protocol.WorkerFixture.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.StructureCheck;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a worker makes of its CPU samples, and when it reports that (rule 55). */
class LoadReportTest {
    private static final long TOKEN = 10;

    private final WorkerFixture worker = WorkerFixture.registered().sandbox(1);
    private final LoadListener meter = worker.protocol.load();
    private int available = 2_000;
    private int idle;
    private long run;

    @BeforeEach
    void reportOnce() {
        worker.timeoutNs = 60_000 * MS;
        worker.ackAll();
        endRound();
        assertEquals(1, worker.loads.size());
        worker.loads.clear();
    }

    private void endRound() {
        meter.onHostCpu(worker.nowNs, 2_000, available, idle, 1_000);
        worker.poll().ackAll();
    }

    private void idleRounds(final int rounds) {
        for (int i = 0; i < rounds; i++) {
            worker.nowNs += 250 * MS;
            endRound();
        }
    }

    /** One round of 250 ms with five booked runs, which follow each other at once. */
    private void busyRound(final long cpuMs, final long waitMs) {
        for (int i = 0; i < 5; i++) {
            worker.run(1, TOKEN, ++run);
            worker.after(50).ended(1, TOKEN);
        }
        meter.onSandboxCpu(1, cpuMs * MS, waitMs * MS, false);
        endRound();
    }

    private WorkerFixture.Load last() {
        return worker.loads.get(worker.loads.size() - 1);
    }

    @Test
    void shouldNotMistakeWaitingForACpuForBlocking() {
        busyRound(50, 200);

        assertEquals(
                List.of(975, 10 * MS, 975L),
                List.of(last().share(), last().runNs(), last().bookedDemand()));
    }

    @Test
    void shouldReportIdleCpuOnlyWhenTwoRoundsInARowHaveIt() {
        busyRound(250, 0);
        idle = 900;
        busyRound(250, 0);
        assertEquals(0, last().idle());

        busyRound(250, 0);
        assertEquals(900, last().idle());

        idle = 0;
        busyRound(250, 0);
        assertEquals(0, last().idle());
    }

    @Test
    void shouldReportALowShareForAFunctionThatBlocks() {
        busyRound(5, 0);

        assertEquals(20, last().share());
    }

    @Test
    void shouldCountEveryCoreThatAFunctionUses() {
        busyRound(500, 0);

        assertEquals(1_990, last().share());
    }

    @Test
    void shouldNoticeWithinASecondThatARunningCallHasBegunToBlock() {
        busyRound(250, 0);
        worker.run(1, TOKEN, ++run);

        idleRounds(4);

        assertTrue(last().share() < 50, last().toString());
        assertTrue(last().runNs() > 900 * MS, last().toString());
    }

    @Test
    void shouldReportASteadyLoadOnlyOnceASecondAndAChangeAtOnce() {
        for (int i = 0; i < 13; i++) {
            busyRound(250, 0);
        }
        assertEquals(4, worker.loads.size());

        available = 1_000;
        busyRound(250, 0);

        assertEquals(List.of(5, 1_000L), List.of(worker.loads.size(), last().available()));
    }

    @Test
    void shouldSendNoExtraPulseWhileItIsIdleHoweverOtherProgramsBehave() {
        final int before = worker.numbered.size();
        idleRounds(40);
        final int quietPulses = worker.numbered.size() - before;
        assertEquals(List.of(), worker.loads);

        for (int i = 0; i < 40; i++) {
            available = 500 + i % 3 * 700;
            idleRounds(1);
        }

        assertEquals(before + 2 * quietPulses, worker.numbered.size());
        assertEquals(quietPulses, worker.loads.size());
    }

    @Test
    void shouldReportAtOnceThatOtherProgramsHaveLeftARecentlyUsedWorker() {
        busyRound(250, 0);
        idleRounds(8);
        available = 200;
        for (int i = 0; i < 8 && last().available() != 200; i++) {
            idleRounds(1);
        }
        assertEquals(200, last().available());
        available = 1_900;
        idleRounds(1);
        assertEquals(1_900, last().available());
    }

    @Test
    void shouldReportItsBookingsEveryRoundOnlyInTheFirstSecondOfAnOverload() {
        busyRound(250, 0);
        available = 300;
        for (final int expected : new int[] {4, 1}) {
            worker.poll().uses.clear();
            for (int i = 0; i < 4; i++) {
                busyRound(250, 0);
                worker.poll();
            }
            assertEquals(expected, worker.uses.size());
        }
    }

    @Test
    void shouldRepeatAReportThatWasNotAcknowledged() {
        busyRound(250, 0);
        worker.run(1, TOKEN, ++run);
        available = 1_000;
        for (int i = 0; i < 2; i++) {
            worker.nowNs += 250 * MS;
            meter.onSandboxCpu(1, 250 * MS, 0, false);
            meter.onHostCpu(worker.nowNs, 2_000, available, 0, 1_000);
            worker.poll();
        }

        assertEquals(
                List.of(2_000L, 1_000L, 1_000L),
                worker.loads.stream().map(WorkerFixture.Load::available).toList());
    }

    @Test
    void shouldReportAFaultOfItsHostAtOnce() {
        meter.onHostFault(true);
        worker.after(250);

        assertTrue(last().isFaulty());
    }

    @Test
    void shouldCountAStartByWhatItComputes() {
        worker.kind = SandboxKind.PROCESS;
        worker.nowNs += 200 * MS;
        worker.commandStart(2);
        worker.nowNs += 50 * MS;
        endRound();
        idleRounds(4);
        assertEquals(1_000, last().startDemand(), "it waits for its code, and will compute");
        meter.onSandboxCpu(2, MS, 0, true);
        idleRounds(1);
        assertEquals(1_000, last().startDemand(), "it has run for only a part of this round");

        meter.onSandboxCpu(2, 20 * MS, 5 * MS, true);
        idleRounds(1);

        assertEquals(100, last().startDemand());
    }

    @Test
    void shouldBearANegativeSampleInARoundThatTakesNoTime() {
        worker.kind = SandboxKind.PROCESS;
        worker.commandStart(2);
        meter.onSandboxCpu(2, MS, 0, true);
        idleRounds(2);

        meter.onSandboxCpu(2, -MS, 0, true);
        endRound();
        meter.onSandboxCpu(2, -MS, 0, true);
        idleRounds(1);

        assertEquals(0, last().startDemand());
    }

    @Test
    void shouldReportNothingUntilTheLeaderNamesItsLevel() {
        worker.peers.featureLevel = 0;
        worker.ackAll();

        busyRound(250, 0);

        assertEquals(List.of(), worker.loads);
    }

    @Test
    void shouldPutItsLoadOnlyIntoResultsForCallersThatReadIt() {
        busyRound(250, 0);
        final UnsafeBuffer old = new UnsafeBuffer(worker.lastResult);
        assertEquals(StructureCheck.OK, StructureCheck.payload().check(old, 0, old.capacity(), 1));

        worker.request.version = 3;
        busyRound(250, 0);

        final ResultDecoder result =
                new ResultDecoder()
                        .wrapAndApplyHeader(
                                new UnsafeBuffer(worker.lastResult), 0, new MessageHeaderDecoder());
        assertEquals(
                List.of(995, 2_000L, 0L),
                List.of(result.cpuShare(), result.availableCpu(), result.cpuDemand()));
    }
}
