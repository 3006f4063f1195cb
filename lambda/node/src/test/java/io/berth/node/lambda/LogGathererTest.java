package io.berth.node.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.cluster.WorkerContact;
import io.berth.logs.search.LogEvent;
import io.berth.logs.search.LogPage;
import io.berth.logs.search.LogPosition;
import io.berth.logs.search.LogQuery;
import io.berth.logs.search.LogRange;
import io.berth.logs.search.LogScan;
import io.berth.logs.search.LogSlice;
import io.berth.logs.search.LogStream;
import io.berth.placement.view.ClusterDirectory;
import io.berth.placement.view.FunctionIds;
import io.berth.schemas.protocol.WorkerState;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LogGathererTest {
    private static final Map<String, Long> DEPARTURES = Map.of("left", 100L, "dead", 300L);

    @Test
    void shouldNameTheWorkersThatLeftWithinTheRequestedTime()
            throws IOException, InterruptedException {
        final LogGatherer gatherer =
                new LogGatherer(new FunctionIds("f", Map.of(0, 1L)), List.of());
        final Map<String, Long> former = Map.of("early", 100L, "late", 300L);
        final LogQuery query = new LogQuery("shop", "f", "", 200, Map.of(), 10);

        final LogPage page = gatherer.gather(query, former);

        assertEquals(Map.of("late", 300L), page.gone());
        assertEquals(page.gone(), gatherer.gather(query.after(page.cursor()), former).gone());
    }

    @Test
    void shouldMarkTheGapOfADeadOrForgottenWorkerOnceInEachRangeThatItAffects()
            throws IOException, InterruptedException {
        final LogRange early = LogRange.ALL.until(LogPosition.startOf(50));

        assertEquals(List.of("left@100", "dead@300"), gapsIn(LogRange.ALL));
        assertEquals(List.of("dead@300"), gapsIn(LogRange.ALL.from(LogPosition.startOf(101))));
        assertEquals(List.of("dead@49", "left@49"), gapsIn(early));
        assertEquals(
                List.of(), gapsIn(early.until(scan(early, DEPARTURES).events().get(0).position())));
        assertEquals(
                List.of("[$LATEST]dead", "[$LATEST]left"),
                scan(early, DEPARTURES).streams().stream().map(LogStream::name).toList());
    }

    @Test
    void shouldNotHoldBackTheGapOfTheLastWorker() throws IOException, InterruptedException {
        assertEquals(
                1, scan(LogRange.ALL, Map.of("dead", System.currentTimeMillis())).events().size());
    }

    @Test
    void shouldNameADeadWorkerWhoseTimeIsUnknown() throws IOException, InterruptedException {
        assertEquals(Set.of("dead"), scan(LogRange.ALL, Map.of()).unanswered().keySet());
    }

    private static List<String> gapsIn(final LogRange range)
            throws IOException, InterruptedException {
        return scan(range, DEPARTURES).events().stream()
                .filter(LogEvent::marksGap)
                .map(gap -> gap.position().worker() + '@' + gap.position().timeMs())
                .toList();
    }

    private static LogSlice scan(final LogRange range, final Map<String, Long> departures)
            throws IOException, InterruptedException {
        final WorkerContact dead =
                new WorkerContact(
                        new ClusterDirectory.Worker(1, "dead", "", WorkerState.DEAD, true), null);
        return new LogGatherer(new FunctionIds("f", Map.of(0, 1L, 2, 2L)), List.of(dead))
                .gather(
                        new LogScan(
                                "shop",
                                "f",
                                List.of(),
                                "",
                                new LogScan.Lines(range, List.of(), 10, false)),
                        departures);
    }
}
