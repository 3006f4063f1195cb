package io.berth.front.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.InvokeOptions;
import io.berth.client.warmup.StandInLink;
import io.berth.link.LinkCounts;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class FrontCallPathTest {
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void shouldServeCallsUnderSuccessiveBookings(final boolean isSigned, final boolean isShared)
            throws IOException {
        try (FrontCallPath path =
                new FrontCallPath(InvokeOptions.defaults(), isSigned, null, isShared)) {
            int calls = 0;
            for (int round = 0; round < 240; round++) {
                calls += path.callFor(0);
            }

            assertEquals(560, calls);
        }
    }

    @Test
    void shouldCallOverALinkIfTheProcessUsesLinks() throws IOException {
        final long linksBefore = LinkCounts.OPEN.get();
        ClusterTls.use(
                StandInLink.INGRESS,
                new TlsSettings(TlsSettings.Mode.REQUIRED, null, LinkSettings.REQUIRED));
        try (FrontCallPath path = new FrontCallPath(InvokeOptions.defaults(), false, null, false)) {
            assertEquals(1, path.callFor(0));
            assertEquals(linksBefore + 2, LinkCounts.OPEN.get(), "both ends of one link");
        } finally {
            ClusterTls.use(StandInLink.INGRESS, TlsSettings.OFF);
        }
    }
}
