package io.berth.functions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.errors.Failure;
import io.berth.requests.ImageRequest;
import io.berth.requests.ImageRequest.Progress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ImagePreparationTest implements ImagePreparation.Cluster {
    private static final Progress READY = new Progress(true, "");
    private static final Progress FULL = new Progress(true, "its disk is full");

    private final Map<String, Progress> states = new HashMap<>();
    private final List<List<String>> requests = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private long nowNs;
    private int holds;

    @Override
    public ImageRequest.Result ask(final List<String> workers) {
        requests.add(workers);
        return new ImageRequest.Result(states);
    }

    @Override
    public void hold() {
        holds++;
    }

    private ImagePreparation on(final String workers) {
        return new ImagePreparation(this, List.of(workers.split("")), () -> nowNs);
    }

    @Test
    void shouldAskEightWorkersAtATime() {
        final ImagePreparation preparation = on("abcdefghij");
        states.put("c", READY);
        assertFalse(preparation.poll());
        assertFalse(preparation.poll());
        assertEquals(
                List.of("abcdefgh", "abdefghi"),
                requests.stream().map(names -> String.join("", names)).toList());
    }

    @Test
    void shouldWaitForASlowWorkerAndWarnOfTheOthers() {
        final ImagePreparation preparation = on("abc");
        states.putAll(Map.of("a", Progress.RUNNING, "b", FULL));
        assertFalse(preparation.poll());
        nowNs += TimeUnit.MINUTES.toNanos(1);
        assertFalse(preparation.poll());
        states.put("a", READY);
        assertTrue(preparation.poll());

        preparation.report(warnings::add);

        assertEquals(1, holds);
        assertEquals(
                List.of(
                        "worker b cannot unpack the image: its disk is full",
                        "these workers have not confirmed that they have the image, so their first starts may time out: c"),
                warnings);
    }

    @Test
    void shouldFailIfNoWorkerCanUnpackTheImage() {
        final ImagePreparation preparation = on("a");
        states.put("a", FULL);
        assertTrue(preparation.poll());
        assertEquals(
                "worker a cannot unpack the image: its disk is full",
                assertThrows(Failure.class, () -> preparation.report(warnings::add)).getMessage());
    }
}
