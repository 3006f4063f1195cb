package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler.Action;
import io.berth.transport.ActiveStreams;
import io.berth.transport.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ActiveIngressTest {
    private static final int INGRESS = 101;
    private static final int LIMIT = 2;

    private final String channel =
            "aeron:udp?term-length=64k|endpoint=127.0.0.1:" + new FreePorts().next();
    private final List<Publication> peers = new ArrayList<>();
    private final List<Integer> read = new ArrayList<>();
    private boolean isPaused;
    private HandDriver driver;
    private Subscription subscription;
    private ActiveIngress ingress;

    @BeforeEach
    void connect(@TempDir final Path directory) {
        driver = new HandDriver(directory);
        ingress = new ActiveIngress(driver.streams);
        ingress.readInto(
                (buffer, offset, length, header) -> {
                    if (isPaused) {
                        return Action.ABORT;
                    }
                    read.add(buffer.getByte(offset) & 0xFF);
                    return Action.CONTINUE;
                },
                LIMIT);
        subscription = driver.aeron.addSubscription(channel, INGRESS);
        while (peers.size() < ActiveStreams.FEW_STREAMS) {
            addPeer();
        }
        assertEquals(0, ingress.read(subscription));
    }

    @AfterEach
    void close() {
        driver.close();
        assertEquals(List.of(), driver.errors());
    }

    @Test
    void shouldNotPollAnImageWithoutNews() {
        driver.streams.ingressListener(sessionId -> {});
        send(7);

        assertEquals(0, ingress.read(subscription));
    }

    @Test
    void shouldReadTheImagesWithNewsInTurnAndWithinTheLimit() {
        send(7, 7, 7);
        send(9);

        assertEquals(
                List.of(2, 2, 0),
                List.of(
                        ingress.read(subscription),
                        ingress.read(subscription),
                        ingress.read(subscription)));
        assertEquals(List.of(7, 7, 9, 7), read);
    }

    @Test
    void shouldOfferAMessageAgainThatHadToWait() {
        isPaused = true;
        send(7);
        assertEquals(0, ingress.read(subscription));

        isPaused = false;

        assertEquals(1, ingress.read(subscription));
    }

    @Test
    void shouldReadWhatANewImageReceivedBeforeItWasKnown() {
        addPeer();
        send(peers.size() - 1);

        assertEquals(1, ingress.read(subscription));
    }

    @Test
    void shouldReadTheNextSubscriptionAfterAnElection() {
        subscription.close();
        subscription = driver.aeron.addSubscription(channel, INGRESS);
        driver.await(() -> subscription.imageCount() == peers.size());
        assertEquals(0, ingress.read(subscription));

        send(7);

        assertEquals(1, ingress.read(subscription));
    }

    private void addPeer() {
        final Publication peer = driver.aeron.addExclusivePublication(channel, INGRESS);
        peers.add(peer);
        driver.await(() -> peer.isConnected() && subscription.imageCount() == peers.size());
    }

    /** Each message holds the number of its sender. */
    private void send(final int... senders) {
        for (final int sender : senders) {
            driver.await(
                    () ->
                            peers.get(sender).offer(new UnsafeBuffer(new byte[] {(byte) sender}))
                                    > 0);
        }
        driver.passMs(20);
    }
}
