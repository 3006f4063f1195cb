package io.berth.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.warmup.StandInLink;
import io.berth.link.LinkCounts;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class WorkerCallPathTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRunCallsUnderSuccessiveBookingsAndEndItsThreads(final boolean isShared)
            throws Exception {
        final List<Thread> threads;
        try (WorkerCallPath path = new WorkerCallPath(new BalancerOnly(), isShared)) {
            for (int slice = 0; slice < 5; slice++) {
                assertTrue(path.callFor(TimeUnit.MILLISECONDS.toNanos(150)) > 0);
            }
            threads =
                    Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> thread.getName().startsWith("berth-warm-up"))
                            .toList();
        }

        assertEquals(2, threads.size());
        for (final Thread thread : threads) {
            thread.join();
        }
    }

    @Test
    void shouldCallOverALinkIfTheProcessUsesLinks() throws Exception {
        final long linksBefore = LinkCounts.OPEN.get();
        ClusterTls.use(
                StandInLink.INGRESS,
                new TlsSettings(TlsSettings.Mode.REQUIRED, null, LinkSettings.REQUIRED));
        try (WorkerCallPath path = new WorkerCallPath(new BalancerOnly(), false)) {
            assertTrue(path.callFor(TimeUnit.MILLISECONDS.toNanos(150)) > 0);
            assertEquals(linksBefore + 2, LinkCounts.OPEN.get(), "both ends of one link");
        } finally {
            ClusterTls.use(StandInLink.INGRESS, TlsSettings.OFF);
        }
    }
}
