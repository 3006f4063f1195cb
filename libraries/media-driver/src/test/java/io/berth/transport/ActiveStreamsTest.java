package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.status.SystemCounterDescriptor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One driver has both ends of each stream. Its clock is paused, so no sweep hides a fault. */
class ActiveStreamsTest {
    private static final int INGRESS = 101;
    private static final int RESPONSES = 1_000;
    private static final int TERM_LENGTH = 64 << 10;
    private static final int CYCLES = 200;
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    private final SocketWaiter waiter = SocketWaiter.open();
    private final ActiveStreams streams = new ActiveStreams(INGRESS, channel -> true);
    private final List<Throwable> errors = new ArrayList<>();
    private final List<Publication> crowd = new ArrayList<>();
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[500]);
    private final String channel = channelTo(new FreePorts().next());
    private long nowNs = System.nanoTime();
    private MediaDriver driver;
    private AgentInvoker invoker;
    private Aeron aeron;
    private long fixedBytes;

    @BeforeEach
    void launch(@TempDir final Path directory) {
        waiter.listener(
                new ArrivalListener() {
                    @Override
                    public void onData(final int streamId, final boolean endsMessage) {}

                    @Override
                    public void onStream() {}

                    @Override
                    public void onFrame(final DirectBuffer frame, final int length) {
                        streams.onFrame(frame, length);
                    }
                });
        driver =
                MediaDriver.launch(
                        DriverSetup.withCountersFor(DriverSetup.newContext(waiter), 200)
                                .nanoClock(() -> nowNs)
                                .errorHandler(errors::add)
                                .threadingMode(ThreadingMode.INVOKER)
                                .asyncExecutorEnabled(false)
                                .timerIntervalNs(100 * MS)
                                .aeronDirectoryName(directory.resolve("aeron").toString()));
        invoker = streams.invokerOf(driver);
        aeron = Aeron.connect(Fixtures.invokedClient(driver).driverAgentInvoker(invoker));
        fixedBytes = mappedBytes();
        for (int i = 1; i <= ActiveStreams.FEW_STREAMS + 1; i++) {
            streams.silence(RESPONSES + i, true);
            crowd.add(aeron.addPublication(channel, RESPONSES + i));
        }
    }

    @AfterEach
    void close() {
        CloseHelper.closeAll(aeron, driver, waiter);
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldVisitARestingPublicationOnlyAfterAnAnnouncedOfferOrInASweep() {
        final Subscription subscription = aeron.addSubscription(channel, RESPONSES);
        final Publication publication = connectAndRest(subscription);

        assertTrue(publication.offer(message) > 0);
        assertEquals(0, readInCycles(subscription));
        streams.onOffer(RESPONSES);
        assertEquals(1, readInCycles(subscription));

        assertTrue(publication.offer(message) > 0);
        assertEquals(0, readInCycles(subscription));
        nowNs += ActiveStreams.SWEEP_NS;
        assertEquals(1, readInCycles(subscription));
    }

    @Test
    void shouldVisitEveryStreamInEveryCycleIfThereAreFew() {
        CloseHelper.closeAll(crowd);
        await(10 * MS, () -> !streams.areMany() && mappedBytes() == 0);
        final Subscription subscription = aeron.addSubscription(channel, RESPONSES);
        final Publication publication = connectAndRest(subscription);

        assertTrue(publication.offer(message) > 0);

        assertFalse(streams.areMany());
        assertEquals(1, readInCycles(subscription));
    }

    /** Each of these streams stops at its window unless both of its ends are visited. */
    @ParameterizedTest
    @ValueSource(strings = {"ingress", "other", "ipc"})
    void shouldCarryManyTermsWithoutASweep(final String kind) {
        final Subscription subscription =
                aeron.addSubscription(
                        kind.equals("ipc") ? "aeron:ipc?term-length=64k" : channel,
                        kind.equals("ingress") ? INGRESS : RESPONSES);
        final Publication publication = connectAndRest(subscription);

        await(
                0,
                () -> {
                    while (publication.offer(message) > 0) {
                        streams.onOffer(publication.streamId());
                    }
                    subscription.poll((buffer, offset, length, header) -> {}, 10);
                    return subscription.imageAtIndex(0).position() > 10L * TERM_LENGTH;
                });
    }

    @Test
    void shouldReportTheDataOfTheIngressButNotItsHeartbeats() {
        final List<Integer> reported = new ArrayList<>();
        streams.ingressListener(reported::add);
        final Subscription subscription = aeron.addSubscription(channel, INGRESS);
        final Publication publication = connectAndRest(subscription);

        assertTrue(publication.offer(message) > 0);
        streams.onOffer(INGRESS);

        assertEquals(1, readInCycles(subscription));
        assertEquals(List.of(publication.sessionId()), reported);
    }

    @Test
    void shouldSendNothingOfASilentPublicationUntilTheSilenceEnds() throws IOException {
        try (DatagramChannel peer = Fixtures.loopbackSocket()) {
            final ByteBuffer datagram = ByteBuffer.allocate(100);
            streams.silence(RESPONSES, true);
            aeron.addPublication(
                    channelTo(((InetSocketAddress) peer.getLocalAddress()).getPort()), RESPONSES);

            pass(2_000 * MS);
            assertNull(peer.receive(datagram));

            streams.endSilence();
            invoker.invoke();
            assertNotNull(peer.receive(datagram));
        }
    }

    /** A visit would read unmapped memory, and crash the JVM. */
    @Test
    void shouldForgetAStreamThatTheDriverFreesWhileItIsAwake() {
        final long before = mappedBytes();
        final Subscription subscription = aeron.addSubscription(channel, INGRESS);
        final Publication publication = connectAndRest(subscription);

        CloseHelper.closeAll(publication, subscription);

        await(
                10 * MS,
                () -> {
                    streams.onOffer(INGRESS);
                    streams.wakeImage(publication.sessionId());
                    return mappedBytes() == before;
                });
        pass(100 * MS);
    }

    private static String channelTo(final int port) {
        return "aeron:udp?term-length=64k|linger=0|endpoint=127.0.0.1:" + port;
    }

    private long mappedBytes() {
        return driver.context()
                        .systemCounters()
                        .get(SystemCounterDescriptor.BYTES_CURRENTLY_MAPPED)
                        .get()
                - fixedBytes;
    }

    private Publication connectAndRest(final Subscription subscription) {
        final Publication publication =
                aeron.addPublication(subscription.channel(), subscription.streamId());
        await(MS, () -> publication.isConnected() && subscription.isConnected());
        pass(500 * MS);
        assertEquals(0, readInCycles(subscription));
        return publication;
    }

    private int readInCycles(final Subscription subscription) {
        int fragments = 0;
        for (int i = 0; i < CYCLES; i++) {
            invoker.invoke();
            fragments += subscription.poll((buffer, offset, length, header) -> {}, 10);
        }
        return fragments;
    }

    private void pass(final long durationNs) {
        final long endNs = nowNs + durationNs;
        await(5 * MS, () -> nowNs >= endNs);
    }

    /** Runs cycles, each of which advances the driver's clock by the step. */
    private void await(final long stepNs, final BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "the condition did not come true");
            nowNs += stepNs;
            invoker.invoke();
            aeron.conductorAgentInvoker().invoke();
        }
    }
}
