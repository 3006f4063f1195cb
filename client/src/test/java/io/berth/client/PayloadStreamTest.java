package io.berth.client;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.DecodingOutput;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Peers;
import io.berth.client.protocol.Placement;
import io.berth.client.transport.ClientDriver;
import io.berth.client.transport.PayloadConnections;
import io.berth.client.transport.RunPublisher;
import io.berth.client.transport.StreamPair;
import io.berth.schemas.protocol.ClientHelloDecoder;
import io.berth.schemas.protocol.InvokeDecoder;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.testing.Eventually;
import io.berth.transport.FreePorts;
import io.berth.wire.PayloadLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Payloads and results over real media drivers on loopback; the balancer's word is played by the
 * test.
 */
class PayloadStreamTest {
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(20);

    private final List<String> errors = new ArrayList<>();
    private ClientDriver clientDriver;
    private ClientDriver workerDriver;
    private String endpoint;
    private FakeWorker worker;
    private Player player;

    @BeforeEach
    void setUp() throws IOException {
        endpoint = "127.0.0.1:" + new FreePorts().nextPair();
        clientDriver = ClientDriver.launch(null, "0=127.0.0.1:1", false, error -> {});
        workerDriver = ClientDriver.launch(null, "0=127.0.0.1:1", true, error -> {});
        worker = new FakeWorker(workerDriver.aeron(), endpoint);
        player = new Player();
    }

    @AfterEach
    void tearDown() {
        CloseHelper.quietCloseAll(player.connections, worker, clientDriver, workerDriver);
    }

    @Test
    void shouldCarryA64KiBPayloadThereAndItsResultBack() {
        final byte[] payload = new byte[PayloadLimits.INLINE];
        new Random(3).nextBytes(payload);
        player.invoke(payload);
        await(() -> 1 == player.results.size());
        assertArrayEquals(payload, player.results.get(0));
        await(() -> !worker.acknowledged.isEmpty());
        assertEquals(List.of(1L), worker.acknowledged);
    }

    @Test
    void shouldCarryManySmallPayloads() {
        for (int i = 0; i < 200; i++) {
            player.invoke(("call " + i).getBytes());
        }
        await(() -> 200 == player.results.size());
        assertEquals(200, worker.tokens.stream().distinct().count());
    }

    @Test
    void shouldFetchAResultAgainThatWasDamagedOnItsWay() {
        worker.corruptNext = true;
        player.invoke("precious".getBytes());
        await(() -> 1 == player.results.size());
        assertEquals("precious", new String(player.results.get(0)));
        assertEquals(1, player.protocol.malformed());
        assertEquals(List.of(1L, 1L), worker.tokens);
    }

    @Test
    void shouldMeetAnotherIncarnationOnTheSameEndpointAtOnce() {
        replaceWorker(2);
    }

    @Test
    void shouldMeetARestartedWorkerWithoutBeingToldOfIt() {
        replaceWorker(1);
    }

    private void replaceWorker(final long incarnation) {
        player.invoke("first".getBytes());
        await(() -> 1 == player.results.size());
        worker.close();
        CloseHelper.quietClose(workerDriver);
        workerDriver = ClientDriver.launch(null, "0=127.0.0.1:1", true, error -> {});
        worker = new FakeWorker(workerDriver.aeron(), endpoint);
        player.incarnation = incarnation;
        player.invoke("second".getBytes());
        await(() -> 2 == player.results.size());
        assertEquals("second", new String(player.results.get(1)));
    }

    @Test
    void shouldCountAndDropAnythingThatIsNotAnAnswer() {
        final Random random = new Random(11);
        for (int i = 0; i < 2_000; i++) {
            final byte[] bytes = new byte[random.nextInt(200)];
            random.nextBytes(bytes);
            player.protocol.onWorkerMessage(
                    0, (endpoint, name) -> true, new UnsafeBuffer(bytes), 0, bytes.length, null);
        }
        assertEquals(2_000, player.protocol.malformed());
    }

    /**
     * A client with the streams of the real one, whose balancer places every request on the one
     * worker.
     */
    private final class Player extends DecodingOutput {
        private final List<byte[]> results = new ArrayList<>();
        private final ClientProtocol protocol =
                new ClientProtocol(ClientSettings.defaults(), this, new Random(5)::nextLong);
        private final Peers peers = new Peers(protocol);
        private final PayloadConnections connections =
                new PayloadConnections(
                        clientDriver.aeron(),
                        null,
                        StreamPair.SMALL,
                        (origin, buffer, offset, length) ->
                                protocol.onWorkerMessage(
                                        this.now, origin, buffer, offset, length, null),
                        error -> errors.add(error.toString()),
                        64,
                        TimeUnit.MINUTES.toNanos(5));
        private final RunPublisher runs = new RunPublisher(connections::offer);
        private final InvokeRequest request = new InvokeRequest();
        private final List<Placement> decided = new ArrayList<>();
        private long now = System.nanoTime();
        private long egress = 1;
        private long token;
        private long incarnation = 1;
        private boolean greeted;

        private void invoke(final byte[] payload) {
            if (!greeted) {
                greeted = true;
                protocol.onSessionConnected(now, 1);
            }
            request.reset().functionId(5).payloadLength(payload.length).deadlineNs(LIMIT_NS);
            protocol.invoke(now, request, new Payload(new UnsafeBuffer(payload)));
        }

        private void poll() {
            now = System.nanoTime();
            clientDriver.aeron().conductorAgentInvoker().invoke();
            for (final Placement placement : List.copyOf(decided)) {
                peers.onPlaced(now, 1, egress++, placement);
            }
            decided.clear();
            connections.poll(now);
            protocol.poll(now);
        }

        @Override
        protected boolean onHello(final ClientHelloDecoder message) {
            peers.onClientWelcome(
                    now,
                    1,
                    egress++,
                    message.nonceHigh(),
                    message.nonceLow(),
                    9,
                    1,
                    1,
                    1,
                    1,
                    message.slotsWanted());
            return true;
        }

        @Override
        protected boolean onInvoke(final InvokeDecoder message) {
            final Placement placement = new Placement();
            placement.clientId = message.clientId();
            placement.requestSlot = message.requestSlot();
            placement.sequence = message.sequence();
            placement.functionId = message.functionId();
            placement.payloadLength = message.payloadLength();
            placement.token = ++token;
            placement.incarnation = incarnation;
            placement.kind = PlacementKind.WARM;
            placement.endpoint = endpoint;
            decided.add(placement);
            return true;
        }

        @Override
        public boolean sendRun(final Placement placement, final Object attachment) {
            final DirectBuffer payload = ((PayloadSource) attachment).payloadBuffer();
            return runs.run(now, placement, payload, 0, payload.capacity());
        }

        @Override
        public boolean sendResultAck(final Placement placement) {
            return runs.resultAck(now, placement);
        }

        @Override
        public void callEnded(final CallOutcome outcome) {
            if (ClientEnd.RAN == outcome.end()) {
                final byte[] bytes = new byte[outcome.resultLength()];
                outcome.result().getBytes(outcome.resultOffset(), bytes);
                results.add(bytes);
            } else {
                errors.add(outcome.end() + " " + outcome.reason());
            }
        }
    }

    private record Payload(DirectBuffer payloadBuffer) implements PayloadSource {
        @Override
        public int payloadOffset() {
            return 0;
        }

        @Override
        public int payloadLength() {
            return payloadBuffer.capacity();
        }
    }

    private void await(final BooleanSupplier condition) {
        Eventually.await(
                Duration.ofNanos(LIMIT_NS),
                () -> errors,
                () -> {
                    player.poll();
                    worker.poll();
                    clientDriver.wakeDriver();
                    workerDriver.wakeDriver();
                },
                condition);
        assertEquals(List.of(), errors);
    }
}
