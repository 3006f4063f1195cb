package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.Publication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.ErrorHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A process whose clocks go on while it stands still. */
@Timeout(60)
class StandstillTest {
    private static final int STREAM = 7;

    private final AtomicLong lateNs = new AtomicLong();
    private final AtomicLong errors = new AtomicLong();
    private final ErrorHandler errorHandler = problem -> errors.incrementAndGet();

    @Test
    void shouldGoOnAfterAnHour() {
        try (MediaDriver driver = launchDriver();
                Aeron aeron = connect(driver)) {
            final Publication publication =
                    aeron.addExclusivePublication(CommonContext.IPC_CHANNEL, STREAM);

            lateNs.addAndGet(TimeUnit.HOURS.toNanos(1));
            aeron.conductorAgentInvoker().invoke();
            driver.sharedAgentInvoker().invoke();
            aeron.conductorAgentInvoker().invoke();

            assertFalse(aeron.isClosed());
            assertFalse(publication.isClosed());
            aeron.addSubscription(CommonContext.IPC_CHANNEL, STREAM);
            assertTrue(publication.isConnected());
            assertTrue(errors.get() == 0);
        }
    }

    @Test
    void shouldStartThoughTheDriverStoodStillMeanwhile() {
        try (MediaDriver driver = launchDriver()) {
            lateNs.addAndGet(TimeUnit.HOURS.toNanos(1));
            try (Aeron aeron = connect(driver)) {
                aeron.addSubscription(CommonContext.IPC_CHANNEL, STREAM);
                assertFalse(aeron.isClosed());
            }
        }
    }

    private MediaDriver launchDriver() {
        return MediaDriver.launch(
                DriverSetup.newContext()
                        .aeronDirectoryName(CommonContext.generateRandomDirName())
                        .dirDeleteOnShutdown(true)
                        .threadingMode(ThreadingMode.INVOKER)
                        .nanoClock(this::nanoTime)
                        .epochClock(this::epochTime)
                        .ipcTermBufferLength(64 << 10)
                        .errorHandler(errorHandler));
    }

    private Aeron connect(final MediaDriver driver) {
        return Aeron.connect(
                Fixtures.invokedClient(driver)
                        .nanoClock(this::nanoTime)
                        .epochClock(this::epochTime)
                        .errorHandler(errorHandler));
    }

    private long nanoTime() {
        return System.nanoTime() + lateNs.get();
    }

    private long epochTime() {
        return System.currentTimeMillis() + TimeUnit.NANOSECONDS.toMillis(lateNs.get());
    }
}
