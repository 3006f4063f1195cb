package io.berth.functions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkerLabelsTest {
    private static List<String> labels(final String workers) throws IOException {
        return WorkerLabels.parse(
                ("{'tenant':{'workers':[" + workers + "]}}").replace('\'', '"').getBytes(UTF_8));
    }

    @Test
    void shouldCountOnlyWorkersThatCanTakeCalls() throws IOException {
        assertEquals(
                List.of("a,b", "e"),
                labels(
                        "{'state':'ACTIVE','labels':'a,b'},{'state':'DEAD','labels':'c'},"
                                + "{'state':'DRAINING','labels':'d'},{'state':'DISCONNECTED','labels':'e'}"));
    }
}
