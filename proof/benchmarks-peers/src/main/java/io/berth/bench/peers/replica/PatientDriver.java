package io.berth.bench.peers.replica;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.berth.transport.DriverDirectory;
import io.berth.transport.DriverSetup;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentInvoker;

/**
 * A media driver and its Aeron client, both run by the thread that calls {@link #invoke()}. They
 * are configured like Berth's, but survive a process pause of several minutes. Not thread-safe.
 */
public final class PatientDriver implements AutoCloseable {
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(30);

    private final DriverDirectory directory;
    private final Aeron aeron;
    private final AgentInvoker driverInvoker;
    private final AgentInvoker clientInvoker;

    private PatientDriver(
            final DriverDirectory directory, final AgentInvoker driverInvoker, final Aeron aeron) {
        this.directory = directory;
        this.driverInvoker = driverInvoker;
        this.aeron = aeron;
        clientInvoker = aeron.conductorAgentInvoker();
    }

    /** Starts the driver and client. {@code directory} is deleted at launch and on close. */
    public static PatientDriver launch(final Path directory, final ErrorHandler errors) {
        final DriverDirectory taken =
                DriverDirectory.take("the driver's directory", directory, "another process");
        try {
            final MediaDriver driver = taken.launch(driverContext(errors), 0);
            return new PatientDriver(
                    taken,
                    driver.sharedAgentInvoker(),
                    Aeron.connect(
                            DriverSetup.newClientContext(driver.aeronDirectoryName())
                                    .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(PATIENCE_NS))
                                    .useConductorAgentInvoker(true)
                                    .driverAgentInvoker(driver.sharedAgentInvoker())
                                    .errorHandler(errors)
                                    .subscriberErrorHandler(errors)));
        } catch (final RuntimeException ex) {
            taken.close();
            throw ex;
        }
    }

    private static MediaDriver.Context driverContext(final ErrorHandler errors) {
        return DriverSetup.newContext()
                .threadingMode(ThreadingMode.INVOKER)
                .termBufferSparseFile(true)
                .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(PATIENCE_NS))
                .clientLivenessTimeoutNs(PATIENCE_NS)
                .imageLivenessTimeoutNs(PATIENCE_NS)
                .publicationConnectionTimeoutNs(PATIENCE_NS)
                .publicationUnblockTimeoutNs(2 * PATIENCE_NS)
                .errorHandler(errors);
    }

    public Aeron aeron() {
        return aeron;
    }

    /** Runs one duty cycle of the driver and the client. */
    public int invoke() {
        return driverInvoker.invoke() + clientInvoker.invoke();
    }

    /** Runs one duty cycle of only the driver, for use while a publication is back pressured. */
    public int invokeDriver() {
        return driverInvoker.invoke();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(aeron, directory);
    }
}
