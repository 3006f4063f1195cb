package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.media.ImageConnection;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StalledPathsTest {
    private static final long STEP_NS = DriverSetup.NAK_RETRY_NS;

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a stall, 127.0.9.1, 300, 0, 1216, true, 1",
        "a brief loss, 127.0.9.2, 150, 0, 1216, true, 0",
        "many losses with progress, 127.0.9.3, 300, 32, 1216, true, 0",
        "a small datagram, 127.0.9.4, 300, 0, 96, true, 0",
        "a silent peer, 127.0.9.5, 300, 0, 1216, false, 0"
    })
    void shouldReportOnlyAPeerWhoseLargeDatagramsNeverArrive(
            final String name,
            final String host,
            final int requests,
            final int progress,
            final int length,
            final boolean isHeard,
            final int reports) {
        final List<String> log = new ArrayList<>();
        final StalledPaths paths = new StalledPaths(log::add);
        final ImageConnection sender = new ImageConnection(0, new InetSocketAddress(host, 1));

        for (long i = 0; i < requests; i++) {
            sender.timeOfLastFrameNs = isHeard ? i * STEP_NS : 0;
            paths.onRequest(
                    new ImageConnection[] {null, sender}, 1, i * progress, length, i * STEP_NS);
        }

        assertEquals(reports, log.size(), name);
        log.forEach(
                line -> assertTrue(line.startsWith("large datagrams from " + host + " "), line));
        assertTrue(StalledPaths.count() >= reports);
    }
}
