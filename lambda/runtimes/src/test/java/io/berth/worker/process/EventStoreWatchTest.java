package io.berth.worker.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.config.KnownNodes;
import io.berth.control.EventStoreAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

    @Test
    void shouldAlsoCloseThePortsOfANodeAtANewAddress() {
        final EventStoreWatch closing = new EventStoreWatch(Runnable::run, () -> {});
        final KnownNodes nodes = KnownNodes.of("127.0.8.1:10,127.0.8.2:10");
        assertEquals("", closing.endpoints(Optional.empty(), nodes));
        assertEquals(
                "0,127.0.8.1:50,127.0.8.1:51|1,[::1]:60,127.0.8.1:55,[::1]:65",
                closing.endpoints(
                        Optional.of(
                                new EventStoreAddress(
                                        "", "0,127.0.8.1:50,127.0.8.1:51|1,[::1]:60")),
                        nodes));

        nodes.learn("0=127.0.8.1:10,1=127.0.8.9:10");
        assertEquals(
                "0,127.0.8.1:50,127.0.8.1:51|1,[::1]:60,127.0.8.9:10,127.0.8.9:11,127.0.8.9:12,127.0.8.9:13,127.0.8.9:14,127.0.8.9:15,127.0.8.1:55,[::1]:65",
                closing.endpoints(Optional.empty(), nodes));
    }
}
