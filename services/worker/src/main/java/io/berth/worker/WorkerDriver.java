package io.berth.worker;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.LinkChoice;
import io.berth.client.transport.PayloadChannels;
import io.berth.client.transport.PeerLinks;
import io.berth.config.IngressEndpoints;
import io.berth.transport.DriverDirectory;
import io.berth.transport.DriverSetup;
import io.berth.transport.DutyCycle;
import io.berth.transport.LinkedDriver;
import io.berth.transport.SocketWaiter;
import io.berth.transport.WaitingIdleStrategy;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.IdleStrategy;

/** The embedded media driver and its Aeron client, both run by the worker's thread. */
final class WorkerDriver implements AutoCloseable {
    private static final int PAYLOAD_TERM_LENGTH = 1 << 20;
    private static final int IPC_TERM_LENGTH = 64 << 10;

    /** The bytes needed for the balancer session and the first caller: three terms each way. */
    private static final long FIRST_STREAMS_LENGTH = 6 * (128 << 10) + 6 * PAYLOAD_TERM_LENGTH;

    private final AtomicLong errors = new AtomicLong();
    private final DutyCycle cycle;
    private final Aeron aeron;
    private final PeerLinks links;

    // A driver has either the first of these, or the other two.
    private final ClientDriver embedded;
    private final SocketWaiter waiter;
    private final DriverDirectory directory;

    private WorkerDriver(final ClientDriver embedded) {
        this.embedded = embedded;
        waiter = null;
        directory = null;
        cycle = embedded.newDutyCycle();
        aeron = embedded.aeron();
        links = embedded.links();
    }

    private WorkerDriver(final WorkerContext context, final Consumer<String> log) {
        embedded = null;
        requireFreePorts(context);
        directory = take(context.aeronDir());
        requireSpace(context);
        final ErrorHandler errorHandler =
                problem -> {
                    errors.incrementAndGet();
                    log.accept("error: " + problem);
                };
        waiter = SocketWaiter.open();
        cycle = new DutyCycle(waiter, waiter::wake);
        try {
            links =
                    PeerLinks.open(
                            LinkChoice.of(context.ingressEndpoints()),
                            context.ingressEndpoints(),
                            waiter,
                            waiter,
                            errorHandler,
                            log);
            final MediaDriver driver =
                    directory.launch(driverContext(context, errorHandler), FIRST_STREAMS_LENGTH);
            aeron =
                    Aeron.connect(
                            DriverSetup.newClientContext(driver.aeronDirectoryName())
                                    .driverAgentInvoker(LinkedDriver.invoker(driver, waiter))
                                    .useConductorAgentInvoker(true)
                                    .errorHandler(errorHandler)
                                    .subscriberErrorHandler(errorHandler));
            aeron.addExclusivePublication(
                    PayloadChannels.answerPlaceholder(context.endpoint().bound()),
                    PayloadChannels.ANSWER_STREAM_ID);
        } catch (final RuntimeException problem) {
            CloseHelper.quietCloseAll(directory, waiter);
            throw WorkerStartException.missingResource(
                    "berth.aeron.dir="
                            + context.aeronDir()
                            + ": media driver does not start: "
                            + problem.getMessage());
        }
    }

    /** Launches a driver in the configured directory. */
    static WorkerDriver launch(final WorkerContext context, final Consumer<String> log) {
        return new WorkerDriver(context, log);
    }

    /** Launches a client's driver in a temporary directory, for a worker in another program. */
    static WorkerDriver embedded(
            final WorkerContext context, final LinkChoice links, final Consumer<String> log) {
        return new WorkerDriver(
                ClientDriver.launchOnOneThread(
                        context.ingressEndpoints(), links, error -> log.accept("error: " + error)));
    }

    /** Returns a strategy that waits for the sockets, at most for the supplied time. */
    IdleStrategy newIdleStrategy(final LongSupplier longestNs) {
        return embedded != null
                ? embedded.newPeersStrategy(longestNs)
                : new WaitingIdleStrategy(waiter, longestNs, () -> {});
    }

    /** Returns null if links are off. */
    PeerLinks links() {
        return links;
    }

    /**
     * Returns the waiter on which the driver's thread blocks while idle, or null if it is embedded.
     */
    SocketWaiter waiter() {
        return waiter;
    }

    DutyCycle cycle() {
        return cycle;
    }

    Aeron aeron() {
        return aeron;
    }

    long errors() {
        return errors.get();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(embedded == null ? aeron : embedded, directory, waiter);
    }

    private MediaDriver.Context driverContext(
            final WorkerContext context, final ErrorHandler errorHandler) {
        return DriverSetup.withCountersFor(DriverSetup.newContext(waiter), 2 * context.maxCallers())
                .threadingMode(ThreadingMode.INVOKER)
                .asyncExecutorEnabled(!IngressEndpoints.areLiterals(context.ingressEndpoints()))
                .publicationTermBufferLength(PAYLOAD_TERM_LENGTH)
                .ipcTermBufferLength(IPC_TERM_LENGTH)
                .errorHandler(errorHandler)
                .spiesSimulateConnection(false);
    }

    private static void requireFreePorts(final WorkerContext context) {
        final WorkerEndpoint endpoint = context.endpoint();
        for (int port = endpoint.port(); port <= endpoint.port() + 1; port++) {
            try {
                final InetAddress address = InetAddress.getByName(endpoint.host());
                new DatagramSocket(new InetSocketAddress(address, port)).close();
            } catch (final UnknownHostException problem) {
                throw WorkerStartException.badConfiguration(
                        "berth.worker.endpoint="
                                + endpoint.bound()
                                + " is not allowed: expected an IP literal");
            } catch (final SocketException problem) {
                throw WorkerStartException.missingResource(
                        "berth.worker.endpoint="
                                + endpoint.bound()
                                + ": UDP port "
                                + port
                                + " can't be bound (the port and the next one are needed): "
                                + problem.getMessage());
            }
        }
    }

    private void requireSpace(final WorkerContext context) {
        final Path parent = context.aeronDir().toAbsolutePath().getParent();
        final long usable = parent.toFile().getUsableSpace();
        if (usable < context.minShmBytes()) {
            directory.close();
            throw WorkerStartException.missingResource(
                    "berth.aeron.dir="
                            + context.aeronDir()
                            + ": only "
                            + (usable >> 20)
                            + " MiB are free in "
                            + parent
                            + ", berth.shm.min requires "
                            + (context.minShmBytes() >> 20)
                            + " MiB");
        }
    }

    private static DriverDirectory take(final Path aeronDir) {
        try {
            return DriverDirectory.take("berth.aeron.dir", aeronDir, "another worker");
        } catch (final IllegalStateException problem) {
            throw WorkerStartException.missingResource(problem.getMessage());
        }
    }
}
