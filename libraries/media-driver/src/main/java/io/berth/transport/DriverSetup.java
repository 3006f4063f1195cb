package io.berth.transport;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.FeedbackDelayGenerator;
import io.aeron.driver.MediaDriver;
import io.berth.config.LocalUsers;
import io.berth.link.DatagramLinks;
import java.io.IOException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.BitUtil;
import org.agrona.concurrent.status.CountersReader;
import org.agrona.nio.TransportPoller;

/**
 * The settings shared by all of Berth's media drivers, for many streams and busy machines.
 *
 * <p>Aeron reads one datagram per socket and duty cycle. With 500 streams on one socket, heartbeats
 * and status messages alone exceed that rate, so endpoints read in batches and socket buffers are
 * large. Status messages must stay frequent, because they open a caller's response stream.
 *
 * <p>Aeron repeats a NAK every 0.1 ms per stream, which can flood a stalled sender's socket and
 * displace the status messages that it needs. Berth uses {@link #NAK_RETRY_NS} instead.
 *
 * <p>By default a driver and its clients declare each other dead after 10 s. Here they share a
 * process, so silence only means a pause, and they wait for {@link #STANDSTILL_NS}.
 */
public final class DriverSetup {
    /** The maximum number of datagrams read from one socket per duty cycle. */
    public static final int MAX_DATAGRAMS = 128;

    /** The socket buffer size in bytes, if the host allows it. */
    public static final int SOCKET_BUFFER_LENGTH = 1 << 20;

    /** The delay before the first NAK for a gap, which may only be a late datagram. */
    public static final long NAK_DELAY_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /** The interval between repeated NAKs for the same gap. */
    public static final long NAK_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The longest process pause that a driver and its clients survive. */
    public static final long STANDSTILL_NS = TimeUnit.DAYS.toNanos(1);

    /** The counter bytes per stream, which has at most eight counters. */
    private static final int STREAM_LENGTH = 8 * CountersReader.COUNTER_LENGTH;

    /** An iteration threshold at which Aeron always polls endpoints instead of selecting. */
    private static final String ALL_SOCKETS = Integer.toString(Integer.MAX_VALUE);

    /** The most sockets that are cheaper to visit than to select. */
    private static final String FEW_SOCKETS = "48";

    /** The longest datagram in bytes. With the headers of UDP and IPv6, it fits an MTU of 1,280. */
    public static final int DATAGRAM_LENGTH = 1_216;

    private DriverSetup() {}

    /**
     * Sets the response ports of all drivers in this process (0 for ephemeral ones), and the log
     * for problems of the network.
     */
    public static void forService(
            final int firstPort, final int lastPort, final Consumer<String> log) {
        DriverPorts.OF_PROCESS.useRange(firstPort, lastPort, log);
        StalledPaths.logTo(line -> log.accept("warning: " + line));
    }

    /**
     * Gives the clients that Aeron creates itself the driver timeout of {@link #newClientContext}.
     * Call it from Berth's main methods, before any other use of Aeron.
     */
    public static void outliveStandstills() {
        if (System.getProperty(CommonContext.DRIVER_TIMEOUT_PROP_NAME) == null) {
            System.setProperty(
                    CommonContext.DRIVER_TIMEOUT_PROP_NAME,
                    Long.toString(TimeUnit.NANOSECONDS.toMillis(STANDSTILL_NS)));
        }
    }

    /**
     * Returns a driver context with the common settings. Endpoint suppliers named in Aeron's system
     * properties, such as loss generators, take precedence over Berth's.
     */
    public static MediaDriver.Context newContext() {
        return newContext(null);
    }

    /** Like {@link #newContext()}, for one thread that idles on the waiter, or polls if null. */
    public static MediaDriver.Context newContext(final SocketWaiter waiter) {
        return newContext(waiter, SourceFilter.NONE);
    }

    /** Like {@link #newContext(SocketWaiter)}, and filters datagrams by source address. */
    public static MediaDriver.Context newContext(
            final SocketWaiter waiter, final SourceFilter sources) {
        return newContext(waiter, sources, LocalUsers.OF_PROCESS);
    }

    /**
     * Like {@link #newContext(SocketWaiter, SourceFilter)}, with the users who may open streams.
     */
    public static MediaDriver.Context newContext(
            final SocketWaiter waiter, final SourceFilter sources, final LocalUsers users) {
        askForAllSocketsAtOnce();
        final MediaDriver.Context driver =
                new MediaDriver.Context().epochClock(ProcessClock.INSTANCE);
        if (System.getProperty(Configuration.MTU_LENGTH_PROP_NAME) == null) {
            driver.mtuLength(DATAGRAM_LENGTH);
        }
        if (driver.receiverWildcardPortRange() == null) {
            driver.receiverPortManager(DriverPorts.OF_PROCESS);
        }
        final DatagramLinks links = waiter == null ? null : waiter.links();
        if (links != null
                && (System.getProperty(Configuration.RECEIVE_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME)
                                != null
                        || System.getProperty(
                                        Configuration.SEND_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME)
                                != null)) {
            throw new DriverStartException(
                    "links cannot use the channel endpoints that a system property names: remove it, or turn links off");
        }
        final Pinholes pinholes = new Pinholes(() -> links == null || !links.udp().isRequired());
        if (System.getProperty(Configuration.RECEIVE_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME) == null) {
            driver.receiveChannelEndpointSupplier(
                    (channel, dispatcher, status, context) ->
                            new DrainingReceiveEndpoint(
                                    channel,
                                    dispatcher,
                                    status,
                                    context,
                                    waiter,
                                    sources.of(channel),
                                    users,
                                    pinholes));
        } else if (waiter != null) {
            waiter.blind();
        }
        if (System.getProperty(Configuration.SEND_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME) == null) {
            driver.sendChannelEndpointSupplier(
                    (channel, status, context) ->
                            new DrainingSendEndpoint(channel, status, context, waiter, pinholes));
        } else if (waiter != null) {
            waiter.blind();
        }
        if (waiter != null) {
            driver.unicastFeedbackDelayGenerator(new NakTimes(waiter));
        }
        return driver.socketRcvbufLength(
                        allowed(StandardSocketOptions.SO_RCVBUF, SOCKET_BUFFER_LENGTH))
                .socketSndbufLength(allowed(StandardSocketOptions.SO_SNDBUF, SOCKET_BUFFER_LENGTH))
                .clientLivenessTimeoutNs(STANDSTILL_NS)
                .publicationUnblockTimeoutNs(2 * STANDSTILL_NS)
                .nakUnicastDelayNs(NAK_DELAY_NS)
                .nakUnicastRetryDelayRatio(NAK_RETRY_NS / NAK_DELAY_NS);
    }

    /** Caps a buffer size at the host's limit, to avoid Aeron's warning on standard error. */
    static int allowed(final SocketOption<Integer> option, final int wanted) {
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.setOption(option, wanted);
            return Math.min(wanted, probe.getOption(option));
        } catch (final IOException ex) {
            return wanted; // the driver will report the problem
        }
    }

    /** Supplies NAK delays and shortens the waits, as no datagram wakes the driver for a NAK. */
    private record NakTimes(SocketWaiter waiter) implements FeedbackDelayGenerator {
        @Override
        public long generateDelayNs() {
            waiter.lookOftenFor(2 * NAK_RETRY_NS);
            return NAK_DELAY_NS;
        }

        @Override
        public long retryDelayNs() {
            waiter.lookOftenFor(2 * NAK_RETRY_NS);
            return NAK_RETRY_NS;
        }
    }

    /**
     * Returns a client context for a driver in this process. The client shares the driver's clock
     * and tolerates process pauses, so neither declares the other dead.
     */
    public static Aeron.Context newClientContext(final String directory) {
        return new Aeron.Context()
                .aeronDirectoryName(directory)
                .epochClock(ProcessClock.INSTANCE)
                .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(STANDSTILL_NS));
    }

    /** Returns a client context for a driver that may run in another process. */
    public static Aeron.Context newOutsideClientContext(final String directory) {
        return new Aeron.Context()
                .aeronDirectoryName(directory)
                .epochClock(ProcessClock.ofDriver(Path.of(directory)));
    }

    /**
     * Sizes a driver's counters for this many concurrent streams. Aeron's default would take 40 MB
     * in each client and worker.
     */
    public static MediaDriver.Context withCountersFor(
            final MediaDriver.Context driver, final int streams) {
        return driver.counterValuesBufferLength(
                Math.max(
                        Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN,
                        BitUtil.findNextPositivePowerOfTwo(streams * STREAM_LENGTH)));
    }

    /**
     * Makes drivers read only the sockets that their {@link SocketWaiter} found readable, which
     * takes one select per duty cycle instead of two. The setting is process-wide: call this from a
     * main method before the first driver, and only if every driver has a waiter.
     */
    public static void readOnlyReadableSockets() {
        System.getProperties()
                .putIfAbsent(TransportPoller.ITERATION_THRESHOLD_PROP_NAME, ALL_SOCKETS);
    }

    /**
     * Like {@link #readOnlyReadableSockets}, for a driver that may have a socket for each of many
     * sessions. With more than a few sockets, Aeron selects as usual.
     */
    public static void readOnlyReadableSocketsIfFew() {
        System.getProperties()
                .putIfAbsent(TransportPoller.ITERATION_THRESHOLD_PROP_NAME, FEW_SOCKETS);
    }

    static boolean readsOnlyReadableSockets() {
        final String threshold = System.getProperty(TransportPoller.ITERATION_THRESHOLD_PROP_NAME);
        return ALL_SOCKETS.equals(threshold) || FEW_SOCKETS.equals(threshold);
    }

    /**
     * Makes Aeron use one select for all sockets, instead of a system call and an allocation per
     * socket and duty cycle. Aeron reads this setting when the first driver is created.
     */
    private static void askForAllSocketsAtOnce() {
        if (System.getProperty(TransportPoller.ITERATION_THRESHOLD_PROP_NAME) == null) {
            System.setProperty(TransportPoller.ITERATION_THRESHOLD_PROP_NAME, "0");
        }
    }
}
