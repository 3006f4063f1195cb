package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResponseHandshakeTest {
    private static final String UDP = "aeron:udp?term-length=64k|";

    @TempDir private Path directory;

    /** The driver's clock advances by a nanosecond per reading, so none of its timers expires. */
    private long driverNs;

    @Test
    void shouldConnectEachCallersResponsesWithoutATimer() {
        final int port = new FreePorts().nextPair();
        final String requests = UDP + "endpoint=127.0.0.1:" + port;
        final String responses = UDP + "control-mode=response|control=127.0.0.1:" + (port + 1);
        try (SocketWaiter waiter = SocketWaiter.open();
                MediaDriver driver =
                        MediaDriver.launch(
                                DriverSetup.withCountersFor(DriverSetup.newContext(waiter), 16)
                                        .aeronDirectoryName(directory.resolve("aeron").toString())
                                        .threadingMode(ThreadingMode.INVOKER)
                                        .asyncExecutorEnabled(false)
                                        .nanoClock(() -> ++driverNs));
                Aeron aeron = Aeron.connect(Fixtures.invokedClient(driver))) {
            final Subscription server = aeron.addSubscription(requests, 1);
            for (int callers = 0; callers < 2; callers++) {
                final Subscription caller = aeron.addSubscription(responses, 2);
                final Publication calls =
                        aeron.addExclusivePublication(
                                requests + "|response-correlation-id=" + caller.registrationId(),
                                1);
                await(
                        aeron,
                        () ->
                                calls.isConnected()
                                        && server.imageBySessionId(calls.sessionId()) != null);

                final long image = server.imageBySessionId(calls.sessionId()).correlationId();
                final Publication results =
                        aeron.addExclusivePublication(
                                responses + "|response-correlation-id=" + image, 2);

                await(aeron, () -> results.isConnected() && caller.isConnected());
                assertEquals(results.sessionId(), caller.imageAtIndex(0).sessionId());
            }
        }
    }

    private void await(final Aeron aeron, final BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(10);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "the streams did not connect");
            aeron.context().driverAgentInvoker().invoke();
            aeron.conductorAgentInvoker().invoke();
            assertTrue(driverNs < TimeUnit.MILLISECONDS.toNanos(50), "a timer could expire");
        }
    }
}
