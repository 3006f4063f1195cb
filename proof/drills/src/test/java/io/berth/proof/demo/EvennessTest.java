package io.berth.proof.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.WorkerCpu;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EvennessTest {
    private final Evenness evenness = new Evenness();

    @Test
    void shouldCountOnlyOverloadBesideAFreeCoreAsUneven() {
        evenness.add(Map.of("a", cpu(4_000), "b", cpu(0)));
        evenness.add(Map.of("a", cpu(6_000), "b", cpu(3_000)));
        evenness.add(Map.of("a", cpu(8_000), "b", cpu(3_600)));

        assertEquals(
                "150 / 200 %, 55 / 90 %  (mean / peak simulated CPU load per worker)",
                evenness.loadsText());
        assertEquals(
                Map.of(
                        "samples", 3,
                        "unevenSamples", 1,
                        "byWorker",
                                Map.of(
                                        "a",
                                        Map.of("mean", 1.5, "max", 2.0),
                                        "b",
                                        Map.of("mean", 0.55, "max", 0.9))),
                evenness.toMap());
    }

    @Test
    void shouldSayThatNoWorkerHasReported() {
        evenness.add(Map.of());

        assertEquals("no worker has reported its load", evenness.loadsText());
        assertEquals(0, evenness.toMap().get("samples"));
    }

    private static WorkerCpu cpu(final int demand) {
        return new WorkerCpu(4_000, 4_000, 0, demand, 1_000, false);
    }
}
