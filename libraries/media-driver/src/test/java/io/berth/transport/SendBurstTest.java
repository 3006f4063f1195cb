package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.Publication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SendBurstTest {
    private final SocketWaiter waiter = SocketWaiter.open();
    private final List<Throwable> errors = new ArrayList<>();
    private MediaDriver driver;
    private Aeron aeron;
    private Publication publication;

    /** Leaves a long message of which the driver has sent one datagram. */
    @BeforeEach
    void offer(@TempDir final Path directory) {
        final MediaDriver.Context context =
                DriverSetup.withCountersFor(DriverSetup.newContext(waiter), 4)
                        .errorHandler(errors::add)
                        .threadingMode(ThreadingMode.INVOKER);
        driver =
                MediaDriver.launch(
                        context.aeronDirectoryName(directory.resolve("aeron").toString()));
        aeron = Aeron.connect(Fixtures.invokedClient(driver));
        final String channel =
                "aeron:udp?term-length=1m|endpoint=127.0.0.1:" + new FreePorts().next();
        aeron.addSubscription(channel, 1);
        publication = aeron.addExclusivePublication(channel, 1);
        final UnsafeBuffer message = new UnsafeBuffer(new byte[100_000]);
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (publication.offer(message) < 0) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "the stream did not connect");
            driver.sharedAgentInvoker().invoke();
        }
        driver.sharedAgentInvoker().invoke();
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(aeron, driver, waiter);
    }

    @Test
    void shouldSendALimitedNumberOfDatagramsAfterTheDutyCycle() {
        final CountersReader counters = aeron.countersReader();
        final int sent =
                counters.findByTypeIdAndRegistrationId(
                        AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID, publication.registrationId());
        final int frameLength = driver.context().mtuLength();
        assertEquals(frameLength, counters.getCounterValue(sent));
        waiter.worked();
        assertEquals((1 + SendBurst.MAX_DATAGRAMS) * frameLength, counters.getCounterValue(sent));
    }

    /** A burst would read unmapped memory, and crash the JVM. */
    @Test
    void shouldSendNothingAfterTheDriverHasClosed() {
        CloseHelper.closeAll(aeron, driver);
        waiter.worked();
        assertEquals(List.of(), errors);
    }
}
