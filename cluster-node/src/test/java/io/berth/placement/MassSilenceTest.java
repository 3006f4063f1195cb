package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.migration.LevelRule;
import io.berth.schemas.protocol.WorkerState;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rule 68. */
class MassSilenceTest {
    private Cell cell = Cell.startedAtLevel(LevelRule.OUTAGES.level());

    private List<Cell.Worker> workers(final int count) {
        return IntStream.range(0, count).mapToObj(i -> cell.worker("w" + i)).toList();
    }

    private int disconnected() {
        return cell.machine.state().fleet.workers(WorkerState.DISCONNECTED);
    }

    @ParameterizedTest
    @CsvSource({"4, 3, 2, 30", "4, 4, 2, 3", "4, 2, 2, 3", "3, 3, 3, 3"})
    void shouldPostponeDeathsOnlyIfMostOfAtLeastThreeWorkersAreSilent(
            final int level, final int count, final int silent, final int graceSeconds) {
        cell = Cell.startedAtLevel(level);
        final List<Cell.Worker> workers = workers(count);
        workers.subList(0, silent).forEach(worker -> cell.closeSession(worker.session));

        for (int second = 0; second < graceSeconds; second++) {
            assertEquals(silent, disconnected());
            cell.pass(1_000);
            workers.subList(silent, count).forEach(Cell.Worker::pulse);
        }

        assertEquals(0, disconnected());
    }

    @Test
    void shouldPostponeDeathsForAtMostFiveMinutesWhileAWorkerKeepsResuming() {
        final List<Cell.Worker> workers = workers(3);
        workers.forEach(worker -> cell.closeSession(worker.session));
        for (int round = 1; round <= 14; round++) {
            cell.pass(20_000);
            workers.get(0).hello(cell.newSession(), 100 + round, 1_024);
        }

        cell.pass(19_900);
        assertEquals(3, disconnected());
        cell.pass(100);
        assertEquals(0, disconnected());
    }
}
