package io.berth.node.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.logs.LogPage;
import io.berth.logs.LogQuery;
import io.berth.placement.view.FunctionIds;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LogGathererTest {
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
}
