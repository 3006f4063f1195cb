package io.berth.transport;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.FeedbackDelayGenerator;
import io.aeron.driver.MediaDriver;
import java.io.IOException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.BitUtil;
import org.agrona.concurrent.status.CountersReader;
import org.agrona.nio.TransportPoller;

/**
 * What every media driver of Berth is set to, so that many streams can share a socket and a machine
 * may be busy.
 *
 * <p>The driver takes one datagram from each of its sockets in a cycle. A cycle looks at every
 * stream, so with many of them it is long; and every stream that is connected says so five times a
 * second, idle or not, or ten times by another's driver, and its receiver five times. All sessions
 * of clients meet in one socket of the leader, all callers in one socket of a worker, all answers
 * in one of a client process: with 500 streams these get thousands of datagrams a second, which is
 * more than there are cycles, and what has no room is lost. So several are taken in a cycle, and
 * sockets have room for a pause. Receivers must not say it more rarely: a caller's way back opens
 * with it.
 *
 * <p>What was lost is asked for again, by default every 0.1 ms for each stream that misses
 * something. A sender that has no processor for a moment finds its socket full of that, and loses
 * the status messages among it, without which it may not send: 500 streams asked 257,000 times a
 * second and nothing came back. So it is asked for once in {@link #NAK_RETRY_NS}.
 *
 * <p>Driver and clients live in one process. By default each takes the other for dead after 10 s of
 * silence, for good. Where the process stood still (a paused machine, SIGSTOP, no processor), that
 * is never true, and it costs the process: so they wait for {@link #STANDSTILL_NS}.
 */
public final class DriverSetup {
    /** Most datagrams that are taken from one socket in a cycle of the driver. */
    public static final int MAX_DATAGRAMS = 128;

    /** Room of a socket, in bytes, where the host allows it. */
    public static final int SOCKET_BUFFER_LENGTH = 1 << 20;

    /** What is missing is asked for after this, as it may only be late, in nanoseconds. */
    public static final long NAK_DELAY_NS = TimeUnit.MICROSECONDS.toNanos(100);

    /** What is still missing is asked for again after this, in nanoseconds. */
    public static final long NAK_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A process that stood still for no longer than this goes on, in nanoseconds. */
    public static final long STANDSTILL_NS = TimeUnit.DAYS.toNanos(1);

    /** Of the values of the counters of a stream: eight at most. */
    private static final int STREAM_LENGTH = 8 * CountersReader.COUNTER_LENGTH;

    /** Up to this number of sockets Aeron asks each endpoint, and makes no selection. */
    private static final String ALL_SOCKETS = Integer.toString(Integer.MAX_VALUE);

    private DriverSetup() {}

    /**
     * For the main method of a process of Berth's own, before anything else of Aeron: has clients
     * that Aeron itself makes, as that of an archive, wait for their driver as {@link
     * #newClientContext} does.
     */
    public static void outliveStandstills() {
        if (System.getProperty(CommonContext.DRIVER_TIMEOUT_PROP_NAME) == null) {
            System.setProperty(
                    CommonContext.DRIVER_TIMEOUT_PROP_NAME,
                    Long.toString(TimeUnit.NANOSECONDS.toMillis(STANDSTILL_NS)));
        }
    }

    /**
     * What a driver is made of; what is specific to it is set after this. Endpoints that Aeron is
     * told to use by its system properties, to lose datagrams or to look at them, go first.
     */
    public static MediaDriver.Context newContext() {
        return newContext(null);
    }

    /**
     * As {@link #newContext()}, for a driver that has one thread.
     *
     * @param waiter with which that thread waits when it has nothing to do; null: it polls.
     */
    public static MediaDriver.Context newContext(final SocketWaiter waiter) {
        return newContext(waiter, SourceFilter.NONE);
    }

    /** As {@link #newContext(SocketWaiter)}, for a driver that does not hear everybody. */
    public static MediaDriver.Context newContext(
            final SocketWaiter waiter, final SourceFilter sources) {
        askForAllSocketsAtOnce();
        final MediaDriver.Context driver =
                new MediaDriver.Context().epochClock(ProcessClock.INSTANCE);
        if (System.getProperty(Configuration.RECEIVE_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME) == null) {
            driver.receiveChannelEndpointSupplier(
                    (channel, dispatcher, status, context) ->
                            new DrainingReceiveEndpoint(
                                    channel,
                                    dispatcher,
                                    status,
                                    context,
                                    waiter,
                                    sources.of(channel)));
        } else if (waiter != null) {
            waiter.blind();
        }
        if (System.getProperty(Configuration.SEND_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME) == null) {
            driver.sendChannelEndpointSupplier(
                    (channel, status, context) ->
                            new DrainingSendEndpoint(channel, status, context, waiter));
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

    /** Aeron warns on the error stream of each process where it gets less than it asks for. */
    static int allowed(final SocketOption<Integer> option, final int wanted) {
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.setOption(option, wanted);
            return Math.min(wanted, probe.getOption(option));
        } catch (final IOException ex) {
            return wanted; // the driver will say what is wrong
        }
    }

    /** Nothing arrives when it is time to ask for what was lost: the driver has to look itself. */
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
     * What a client is made of whose driver is in the same process: they have one time, lest they
     * take each other for dead, and it waits for a driver that stands still with it.
     *
     * @param directory of the driver.
     */
    public static Aeron.Context newClientContext(final String directory) {
        return new Aeron.Context()
                .aeronDirectoryName(directory)
                .epochClock(ProcessClock.INSTANCE)
                .driverTimeoutMs(TimeUnit.NANOSECONDS.toMillis(STANDSTILL_NS));
    }

    /** As {@link #newClientContext}, for a driver that may be another process's. */
    public static Aeron.Context newOutsideClientContext(final String directory) {
        return new Aeron.Context()
                .aeronDirectoryName(directory)
                .epochClock(ProcessClock.ofDriver(Path.of(directory)));
    }

    /**
     * Gives a driver room for the counters of so many streams. With Aeron's own length that is 40
     * MB of memory for each client and worker, written at its start.
     *
     * @param streams that it has open at a time, at most.
     */
    public static MediaDriver.Context withCountersFor(
            final MediaDriver.Context driver, final int streams) {
        return driver.counterValuesBufferLength(
                Math.max(
                        Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN,
                        BitUtil.findNextPositivePowerOfTwo(streams * STREAM_LENGTH)));
    }

    /**
     * Has drivers read only the sockets that their {@link SocketWaiter} has found readable. A cycle
     * then makes at most one selection, where Aeron makes one for its sender and one for its
     * receiver. Aeron has the setting for this once per process: so this is for the main method of
     * a process whose drivers all have a waiter, before it makes the first one.
     */
    public static void readOnlyReadableSockets() {
        System.getProperties()
                .putIfAbsent(TransportPoller.ITERATION_THRESHOLD_PROP_NAME, ALL_SOCKETS);
    }

    static boolean readsOnlyReadableSockets() {
        return ALL_SOCKETS.equals(
                System.getProperty(TransportPoller.ITERATION_THRESHOLD_PROP_NAME));
    }

    /**
     * A driver with few sockets asks each of them in every cycle, with a call of the kernel and an
     * object that is thrown away; an idle one does little else. One call can ask for all. Read
     * once, when the first driver of a process is made.
     */
    private static void askForAllSocketsAtOnce() {
        if (System.getProperty(TransportPoller.ITERATION_THRESHOLD_PROP_NAME) == null) {
            System.setProperty(TransportPoller.ITERATION_THRESHOLD_PROP_NAME, "0");
        }
    }
}
