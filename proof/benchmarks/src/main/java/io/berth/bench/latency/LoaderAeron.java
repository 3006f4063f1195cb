package io.berth.bench.latency;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.berth.client.transport.ClientDriver;
import io.berth.transport.DriverDirectory;
import io.berth.transport.DriverSetup;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * A load generator's media driver and Aeron client. They are configured like those of Berth's
 * client, but with timeouts that outlast the benchmark's pauses.
 */
public final class LoaderAeron implements AutoCloseable {
    /** The longest time for which a benchmark process may be paused. */
    public static final long PAUSE_NS = TimeUnit.HOURS.toNanos(1);

    private final DriverDirectory driver;
    private final Aeron aeron;

    private LoaderAeron(final DriverDirectory driver, final Aeron aeron) {
        this.driver = driver;
        this.aeron = aeron;
    }

    /** Starts a driver and client for connecting to the given ingress endpoints. */
    public static LoaderAeron launch(final String ingressEndpoints) {
        final DriverDirectory driver = DriverDirectory.takeNew("berth-loader-");
        try {
            final MediaDriver.Context context =
                    withPauses(ClientDriver.driverContext(ingressEndpoints, Loader::complain));
            return new LoaderAeron(driver, connect(driver.launch(context, 0).aeronDirectoryName()));
        } catch (final RuntimeException ex) {
            driver.close();
            throw ex;
        }
    }

    /** Extends the driver's timeouts so that they outlast a pause. */
    public static MediaDriver.Context withPauses(final MediaDriver.Context context) {
        return context.imageLivenessTimeoutNs(PAUSE_NS)
                .clientLivenessTimeoutNs(PAUSE_NS)
                .publicationUnblockTimeoutNs(2 * PAUSE_NS)
                .publicationConnectionTimeoutNs(PAUSE_NS);
    }

    private static Aeron connect(final String directory) {
        return Aeron.connect(
                DriverSetup.newClientContext(directory)
                        .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(PAUSE_NS))
                        .useConductorAgentInvoker(true)
                        .errorHandler(Loader::complain)
                        .subscriberErrorHandler(io.aeron.RethrowingErrorHandler.INSTANCE));
    }

    /** Returns the Aeron client, whose conductor the polling thread must run. */
    public Aeron aeron() {
        return aeron;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(aeron, driver);
    }
}
