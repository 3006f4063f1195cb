package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.berth.transport.ActiveStreams;
import io.berth.transport.DriverSetup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/** A node's media driver and a client, which run only when the test says so. */
final class HandDriver implements AutoCloseable {
    final Aeron aeron;
    final ActiveStreams streams;
    private final NodeWaits waits = new NodeWaits(TimeUnit.SECONDS.toNanos(1), false, 3, false);
    private final List<Throwable> errors = new ArrayList<>();
    private final MediaDriver driver;
    private final AgentInvoker invoker;
    private long nowNs = System.nanoTime();

    HandDriver(final Path directory) {
        driver =
                MediaDriver.launch(
                        DriverSetup.withCountersFor(DriverSetup.newContext(waits.node()), 500)
                                .nanoClock(() -> nowNs)
                                .errorHandler(errors::add)
                                .threadingMode(ThreadingMode.INVOKER)
                                .asyncExecutorEnabled(false)
                                .aeronDirectoryName(directory.resolve("aeron").toString()));
        streams = waits.streams();
        invoker = streams.invokerOf(driver);
        aeron =
                Aeron.connect(
                        DriverSetup.newClientContext(driver.aeronDirectoryName())
                                .useConductorAgentInvoker(true)
                                .driverAgentInvoker(invoker)
                                .errorHandler(errors::add)
                                .awaitingIdleStrategy(new RunningDriver()));
    }

    /** Runs cycles until the condition holds. Each takes a millisecond of the driver's time. */
    void await(final BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "the condition did not come true");
            nowNs += TimeUnit.MILLISECONDS.toNanos(1);
            invoker.invoke();
            aeron.conductorAgentInvoker().invoke();
        }
    }

    void passMs(final long ms) {
        final long endNs = nowNs + TimeUnit.MILLISECONDS.toNanos(ms);
        await(() -> nowNs >= endNs);
    }

    /** Stands in for the node's thread, for which the service's thread waits. */
    private final class RunningDriver implements IdleStrategy {
        @Override
        public void idle(final int workCount) {
            idle();
        }

        @Override
        public void idle() {
            invoker.invoke();
        }

        @Override
        public void reset() {}
    }

    List<Throwable> errors() {
        return errors;
    }

    @Override
    public void close() {
        CloseHelper.closeAll(aeron, driver, waits);
    }
}
