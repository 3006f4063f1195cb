package io.berth.worker.transport;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.berth.client.protocol.Placement;
import io.berth.client.transport.PayloadChannels;
import io.berth.client.transport.PayloadConnections;
import io.berth.client.transport.RunPublisher;
import io.berth.client.transport.StreamPair;
import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEncoder;
import io.berth.schemas.payload.RunRefusedDecoder;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.schemas.protocol.WorkerHelloDecoder;
import io.berth.testing.Eventually;
import io.berth.transport.FreePorts;
import io.berth.wire.PayloadLimits;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.Peers;
import io.berth.worker.protocol.RunInput;
import io.berth.worker.protocol.SandboxRuntime;
import io.berth.worker.protocol.WorkerOutput;
import io.berth.worker.protocol.WorkerProtocol;
import io.berth.worker.protocol.WorkerSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.zip.CRC32C;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The payload server over a real media driver, with a caller that may say anything. */
@Timeout(60)
class PayloadServerTest {
    private static final long WAIT_NS = 20_000_000_000L;
    private static final int MAX_PAYLOAD = PayloadLimits.INLINE;

    @TempDir private Path directory;
    private MediaDriver driver;
    private Aeron aeron;
    private WorkerProtocol protocol;
    private Peers peers;
    private final EchoRuntime echo = new EchoRuntime();
    private long[] nonce = {};
    private PayloadServer server;
    private String endpoint;
    private final UnsafeBuffer buffer =
            new UnsafeBuffer(new byte[PayloadChannels.MAX_MESSAGE_LENGTH]);

    @BeforeEach
    void launch() throws Exception {
        driver =
                MediaDriver.launch(
                        new MediaDriver.Context()
                                .aeronDirectoryName(directory.resolve("aeron").toString())
                                .threadingMode(ThreadingMode.INVOKER)
                                .dirDeleteOnStart(true)
                                .dirDeleteOnShutdown(true));
        aeron =
                Aeron.connect(
                        new Aeron.Context()
                                .aeronDirectoryName(driver.aeronDirectoryName())
                                .driverAgentInvoker(driver.sharedAgentInvoker())
                                .useConductorAgentInvoker(true));
        endpoint = "127.0.0.1:" + new FreePorts().nextPair();
        protocol =
                new WorkerProtocol(
                        WorkerSettings.defaults("w", endpoint, 0, 1_024, 10),
                        new PayloadsOnly(),
                        echo,
                        request -> true,
                        new Random(7)::nextLong);
        peers = new Peers(protocol);
        server =
                new PayloadServer(
                        aeron,
                        protocol,
                        SystemNanoClock.INSTANCE,
                        endpoint,
                        PayloadServer.DEFAULT_MAX_PAIRS);
    }

    @AfterEach
    void close() {
        CloseHelper.quietCloseAll(server, aeron, driver);
    }

    @Test
    void shouldAnswerACallerOverItsResponseChannel() {
        try (Caller caller = new Caller()) {
            caller.run(41, new byte[MAX_PAYLOAD], MAX_PAYLOAD);
            await(() -> caller.answers.size() == 1);
            assertEquals(
                    "refused 41 WRONG_WORKER",
                    caller.answers.get(0)); // whole, certified, not registered
        }
    }

    @Test
    void shouldStateItsSchemaVersionWithItsFirstResponse() {
        try (PayloadConnections client =
                new PayloadConnections(
                        aeron,
                        null,
                        StreamPair.SMALL,
                        (origin, message, offset, length) -> {},
                        error -> {},
                        1,
                        WAIT_NS)) {
            final Placement placement = new Placement();
            placement.endpoint = endpoint;
            final RunPublisher runs = new RunPublisher(client::offer);
            await(
                    () ->
                            client.poll(System.nanoTime()) == 0
                                    && runs.run(System.nanoTime(), placement, buffer, 0, 0));
            await(() -> client.poll(System.nanoTime()) > 0);
            assertEquals(RunDecoder.SCHEMA_VERSION, client.versionOf(System.nanoTime(), placement));
        }
    }

    @Test
    void shouldRefuseAPayloadWhoseLengthOrChecksumIsWrong() {
        try (Caller caller = new Caller()) {
            caller.run(42, new byte[100], 101);
            await(() -> caller.answers.size() == 1);
            caller.corruptChecksum = true;
            caller.run(43, new byte[100], 100);
            await(() -> caller.answers.size() == 2);
            assertEquals(List.of("refused 42 MALFORMED", "refused 43 MALFORMED"), caller.answers);
            assertEquals(2, protocol.counts().malformed);
        }
    }

    @Test
    void shouldGoOnAfterRandomBytesTruncatedMessagesAndUnknownTemplates() {
        final long seed = System.nanoTime();
        System.out.println("seed " + seed);
        final Random random = new Random(seed);
        try (Caller caller = new Caller()) {
            int sent = 0;
            for (int i = 0; i < 300; i++) {
                final int length = caller.garbage(random, i);
                await(() -> caller.requests.offer(buffer, 0, length) > 0);
                sent++;
            }
            final long expected = sent;
            await(() -> protocol.counts().malformed >= expected);
            caller.run(44, new byte[] {1, 2, 3}, 3);
            await(() -> !caller.answers.isEmpty());
            assertEquals("refused 44 WRONG_WORKER", caller.answers.get(caller.answers.size() - 1));
        }
    }

    @Test
    void shouldTakeTheLargestPayloadAndGiveTheLargestResultBack() {
        try (Caller caller = new Caller()) {
            register();
            final byte[] body = new byte[MAX_PAYLOAD];
            new Random(3).nextBytes(body);
            caller.run(45, body, body.length);
            await(() -> caller.answers.size() == 1);
            assertEquals("result 45 COMPLETED", caller.answers.get(0));
            assertArrayEquals(body, caller.lastBody);
            caller.run(45, body, body.length);
            await(() -> caller.answers.size() == 2);
            assertEquals("result 45 COMPLETED", caller.answers.get(1), "kept until acknowledged");
            assertEquals(1, protocol.counts().begun);
        }
    }

    @Test
    void shouldKeepNothingOfAMessageThatIsTooLong() {
        try (Caller caller = new Caller()) {
            final UnsafeBuffer endless = new UnsafeBuffer(new byte[120_000]);
            for (int i = 1; i <= 3; i++) {
                final int sent = i;
                await(() -> caller.requests.offer(endless, 0, endless.capacity()) > 0);
                await(() -> server.tooLong() == sent);
                caller.run(50 + i, new byte[MAX_PAYLOAD], MAX_PAYLOAD);
                await(() -> caller.answers.size() == sent);
            }
            assertEquals("refused 53 WRONG_WORKER", caller.answers.get(2), "others get through");
            assertEquals(3, protocol.counts().malformed, "each is counted once");
        }
    }

    @Tag("long")
    @Test
    void shouldServeManyCallersWithABoundedNumberOfPairs() {
        final List<Caller> callers = new ArrayList<>();
        try {
            for (int i = 0; i < PayloadServer.DEFAULT_MAX_PAIRS + 3; i++) {
                final Caller caller = new Caller();
                callers.add(caller);
                caller.run(100 + i, new byte[1], 1);
                await(() -> caller.answers.size() == 1);
                assertTrue(server.pairs() <= PayloadServer.DEFAULT_MAX_PAIRS);
            }
            assertEquals(3, server.evictions());
        } finally {
            CloseHelper.quietCloseAll(callers);
        }
    }

    private void register() {
        final long nowNs = System.nanoTime();
        protocol.onConnected(nowNs);
        protocol.poll(nowNs);
        peers.onWelcome(nowNs, 1, 1, nonce[0], nonce[1], 1, 1, 0, 0, 20_000_000_000L, 0, false);
        peers.onStartSandbox(
                nowNs,
                1,
                2,
                1,
                1,
                1,
                1,
                9,
                1,
                1_000_000_000L,
                0,
                64,
                1,
                SandboxKind.SYNTHETIC,
                "echo",
                "");
        protocol.onSandboxStarted(nowNs, 1);
    }

    private int turn() {
        final int work =
                driver.sharedAgentInvoker().invoke() + aeron.conductorAgentInvoker().invoke();
        final long nowNs = System.nanoTime();
        return work + server.poll() + echo.poll(nowNs) + protocol.poll(nowNs);
    }

    private final List<Caller> polled = new ArrayList<>();

    private void callersPoll() {
        polled.forEach(caller -> caller.answersIn.poll(caller.assembler, 10));
    }

    /** Gives back what it got. */
    private final class EchoRuntime implements SandboxRuntime {
        private long token;
        private byte[] body;

        int poll(final long nowNs) {
            if (body == null) {
                return 0;
            }
            protocol.onRunEnded(nowNs, 1, 0, token, true, body);
            body = null;
            return 1;
        }

        @Override
        public void startSandbox(final StartSandboxDecoder command) {}

        @Override
        public void stopSandbox(final long sandboxId) {}

        @Override
        public void run(final RunDecoder run, final RunInput input) {
            token = run.token();
            body = input.takePayload();
        }

        @Override
        public void interrupt(
                final long sandboxId, final int sandboxSlot, final long interrupted) {}
    }

    /**
     * A balancer that takes everything and says nothing; answers to callers go through the server.
     */
    private final class PayloadsOnly implements WorkerOutput {
        @Override
        public boolean sendToBalancer(final DirectBuffer message, final int length) {
            final var header = new io.berth.schemas.protocol.MessageHeaderDecoder();
            if (header.wrap(message, 0).templateId() == WorkerHelloDecoder.TEMPLATE_ID) {
                final WorkerHelloDecoder hello = new WorkerHelloDecoder();
                hello.wrapAndApplyHeader(message, 0, header);
                nonce = new long[] {hello.nonceHigh(), hello.nonceLow()};
            }
            return true;
        }

        @Override
        public void seekSession() {}

        @Override
        public boolean sendToCaller(
                final long replyTo, final DirectBuffer message, final int length) {
            return server.send(replyTo, message, length);
        }

        @Override
        public void halt(final HaltReason reason) {
            throw new AssertionError(reason.text());
        }
    }

    /** What a client does, by hand. */
    private final class Caller implements AutoCloseable {
        final Subscription answersIn;
        final Publication requests;
        final List<String> answers = new ArrayList<>();
        final FragmentAssembler assembler =
                new FragmentAssembler((in, offset, length, header) -> onAnswer(in, offset));
        boolean corruptChecksum;
        byte[] lastBody;

        Caller() {
            answersIn =
                    aeron.addSubscription(
                            PayloadChannels.answerSubscription(endpoint),
                            PayloadChannels.ANSWER_STREAM_ID);
            requests =
                    aeron.addExclusivePublication(
                            PayloadChannels.runPublication(
                                    StreamPair.SMALL, endpoint, answersIn.registrationId()),
                            PayloadChannels.RUN_STREAM_ID);
            polled.add(this);
        }

        void run(final long token, final byte[] body, final int statedLength) {
            final int length = encode(token, body, statedLength);
            await(() -> requests.offer(buffer, 0, length) > 0);
        }

        int garbage(final Random random, final int round) {
            final int length = encode(1 + round, new byte[20], 20);
            switch (round % 4) {
                case 0 -> {
                    final byte[] bytes = new byte[1 + random.nextInt(3_000)];
                    random.nextBytes(bytes);
                    bytes[0] = (byte) 0xFF; // no block has such a length
                    buffer.putBytes(0, bytes);
                    return bytes.length;
                }
                case 1 -> {
                    return 1 + random.nextInt(length - 1);
                }
                case 2 -> buffer.putShort(2, (short) (900 + random.nextInt(100)));
                default -> {
                    return length + 1 + random.nextInt(8);
                }
            }
            return length;
        }

        private int encode(final long token, final byte[] body, final int statedLength) {
            final CRC32C checksum = new CRC32C();
            checksum.update(body, 0, body.length);
            final RunEncoder run = new RunEncoder();
            run.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                    .invocationId(token + 1_000)
                    .token(token)
                    .sandboxId(1)
                    .workerId(1)
                    .incarnation(nonce.length == 0 ? 1 : protocol.incarnation())
                    .timeoutNs(1_000_000_000L)
                    .payloadLength(statedLength)
                    .keyId(1)
                    .checksum(checksum.getValue() + (corruptChecksum ? 1 : 0) & 0xFFFF_FFFFL)
                    .putBody(body, 0, body.length);
            return MessageHeaderEncoder.ENCODED_LENGTH + run.encodedLength();
        }

        private void onAnswer(final DirectBuffer in, final int offset) {
            final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(in, offset);
            assertTrue(header.templateId() != RunDecoder.TEMPLATE_ID);
            if (header.templateId() == RunRefusedDecoder.TEMPLATE_ID) {
                final RunRefusedDecoder refused = new RunRefusedDecoder();
                refused.wrapAndApplyHeader(in, offset, header);
                final RefuseReason reason = refused.reason();
                answers.add("refused " + refused.token() + " " + reason);
            } else {
                final ResultDecoder result = new ResultDecoder();
                result.wrapAndApplyHeader(in, offset, header);
                answers.add("result " + result.token() + " " + result.end());
                lastBody = new byte[result.bodyLength()];
                result.getBody(lastBody, 0, lastBody.length);
            }
        }

        @Override
        public void close() {
            polled.remove(this);
            CloseHelper.quietCloseAll(requests, answersIn);
        }
    }

    private void await(final BooleanSupplier condition) {
        Eventually.await(
                Duration.ofNanos(WAIT_NS),
                () -> "the callers",
                () -> {
                    turn();
                    callersPoll();
                },
                condition);
    }
}
