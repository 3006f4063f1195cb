package io.berth.worker.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EventStoreWatchTest {
    @Test
    void shouldAskOnceInAnIntervalAndOneAtATime() {
        final List<Runnable> updates = new ArrayList<>();
        final EventStoreWatch watch = new EventStoreWatch(updates::add, () -> {});
        final long startNs = System.nanoTime();

        watch.onActivity(startNs);
        updates.remove(0).run();
        watch.onActivity(startNs + EventStoreWatch.INTERVAL_NS - 1);
        assertEquals(0, updates.size());

        watch.onActivity(startNs + EventStoreWatch.INTERVAL_NS);
        watch.onActivity(startNs + 3 * EventStoreWatch.INTERVAL_NS);
        assertEquals(1, updates.size());
    }
}
