package io.berth.proof.overload;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.transport.ClientDriver;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.schemas.protocol.ClientGoodbyeEncoder;
import io.berth.schemas.protocol.ClientHelloEncoder;
import io.berth.schemas.protocol.ClientResyncEncoder;
import io.berth.schemas.protocol.ClientWelcomeDecoder;
import io.berth.schemas.protocol.FunctionResolvedDecoder;
import io.berth.schemas.protocol.InvokeEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.PlacedDecoder;
import io.berth.schemas.protocol.RejectedDecoder;
import io.berth.schemas.protocol.ResolveFunctionEncoder;
import io.berth.schemas.protocol.WaitingDecoder;
import io.berth.transport.DriverDirectory;
import io.berth.transport.DriverSetup;
import io.berth.wire.SessionCredentials;
import io.berth.wire.StructureCheck;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** A misbehaving client that keeps sending requests without reading responses. Not thread safe. */
final class DeafClient implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration OFTEN = Duration.ofMillis(1);
    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int PAYLOAD = 8;
    private static final String TERM = "|term-length=128k";

    private final int slots;
    private final DriverDirectory driver;
    private final AeronCluster session;
    private final MutableDirectBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder sent = new MessageHeaderEncoder();
    private final StructureCheck check = StructureCheck.protocol();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ClientWelcomeDecoder welcome = new ClientWelcomeDecoder();
    private final FunctionResolvedDecoder resolved = new FunctionResolvedDecoder();
    private final long[] sequences;
    private final InvokeEncoder invoke = new InvokeEncoder();
    private long clientId;
    private long functionId;
    private long heard;
    private long answers;
    private long asked;
    private long questions;
    private long keptAliveNs;

    /**
     * Connects. {@code slots} is the number of request slots, 1 to 64, to fit one resync message.
     */
    DeafClient(final String ingressEndpoints, final int slots) {
        this.slots = slots;
        sequences = new long[slots];
        driver = DriverDirectory.takeNew("berth-deaf-");
        try {
            final String directory =
                    driver.launch(ClientDriver.driverContext(ingressEndpoints, error -> {}), 0)
                            .aeronDirectoryName();
            session =
                    AeronCluster.connect(
                            new AeronCluster.Context()
                                    .aeron(Aeron.connect(DriverSetup.newClientContext(directory)))
                                    .ownsAeronClient(true)
                                    .ingressChannel("aeron:udp?alias=deaf" + TERM)
                                    .ingressEndpoints(ingressEndpoints)
                                    .egressChannel("aeron:udp?endpoint=127.0.0.1:0" + TERM)
                                    .messageTimeoutNs(LIMIT.toNanos())
                                    .egressListener(
                                            (id, time, buffer, offset, length, frame) ->
                                                    onMessage(buffer, offset, length)));
        } catch (final RuntimeException ex) {
            driver.close();
            throw ex;
        }
    }

    private boolean offer(final int encodedLength) {
        return session.offer(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + encodedLength) > 0;
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length) {
        heard++;
        if (check.check(buffer, offset, length) != StructureCheck.OK) {
            return;
        }
        switch (header.wrap(buffer, offset).templateId()) {
            case ClientWelcomeDecoder.TEMPLATE_ID ->
                    clientId = welcome.wrapAndApplyHeader(buffer, offset, header).clientId();
            case FunctionResolvedDecoder.TEMPLATE_ID ->
                    functionId = resolved.wrapAndApplyHeader(buffer, offset, header).functionId();
            case PlacedDecoder.TEMPLATE_ID,
                    WaitingDecoder.TEMPLATE_ID,
                    RejectedDecoder.TEMPLATE_ID ->
                    answers++;
            default -> {
                // Of no interest here.
            }
        }
    }

    /** Sends Hello and resolves the function's ID, as any client does. */
    void introduce(final String tenant, final String function) {
        final DirectBuffer version = SessionCredentials.peerVersion();
        awaitSent(() -> session.offer(version, 0, version.capacity()) > 0, "PeerVersion");
        final ClientHelloEncoder hello =
                new ClientHelloEncoder()
                        .wrapAndApplyHeader(buffer, 0, sent)
                        .nonceHigh(7)
                        .nonceLow(System.nanoTime())
                        .slotsWanted(slots);
        awaitSent(() -> offer(hello.encodedLength()), "Hello");
        await("a welcome", () -> clientId != 0);
        final ResolveFunctionEncoder resolve =
                new ResolveFunctionEncoder()
                        .wrapAndApplyHeader(buffer, 0, sent)
                        .correlationId(1)
                        .tenant(tenant)
                        .name(function);
        awaitSent(() -> offer(resolve.encodedLength()), "ResolveFunction");
        await("the function's ID", () -> functionId != 0);
    }

    private void awaitSent(final java.util.function.BooleanSupplier send, final String what) {
        await("the transport to take " + what, send);
    }

    private void await(final String what, final java.util.function.BooleanSupplier is) {
        final boolean came =
                Await.until(
                        LIMIT,
                        OFTEN,
                        () -> {
                            session.pollEgress();
                            return is.getAsBoolean();
                        });
        if (!came) {
            throw new Failure("the raw client timed out waiting for " + what);
        }
    }

    /** Sends an Invoke in the next request slot, and returns whether it was sent. */
    boolean ask() {
        final int slot = (int) (asked % slots);
        invoke.wrapAndApplyHeader(buffer, 0, sent)
                .clientId(clientId)
                .requestSlot(slot)
                .sequence(sequences[slot] + 1)
                .functionId(functionId)
                .deadlineNs(DEADLINE_NS)
                .payloadLength(PAYLOAD)
                .priority((short) 1)
                .zone((short) InvokeRequest.ANY_ZONE)
                .flags()
                .clear()
                .mayWait(true);
        final boolean left = offer(invoke.encodedLength());
        if (left) {
            sequences[slot]++;
            asked++;
        }
        return left;
    }

    /** Sends a resync for all request slots, which causes one response per slot. Reads nothing. */
    void askForAll() {
        final ClientResyncEncoder resync = new ClientResyncEncoder();
        final ClientResyncEncoder.RequestsEncoder requests =
                resync.wrapAndApplyHeader(buffer, 0, sent).clientId(clientId).requestsCount(slots);
        for (int slot = 0; slot < slots; slot++) {
            requests.next().requestSlot(slot).sequence(sequences[slot]);
        }
        if (offer(resync.encodedLength())) {
            questions += slots;
        }
    }

    /** Sends a keep-alive if one is due. Reads nothing. */
    void keepAlive() {
        final long nowNs = System.nanoTime();
        if (nowNs - keptAliveNs >= KEEP_ALIVE_NS && session.sendKeepAlive()) {
            keptAliveNs = nowNs;
        }
    }

    /** Returns the number of Invoke requests sent. */
    long asked() {
        return asked;
    }

    /** Returns the minimum number of responses that the requests so far have caused. */
    long owed() {
        return asked + questions;
    }

    /** Messages read so far. */
    long heard() {
        return heard;
    }

    /** Resumes reading, sends a resync, and returns whether the balancer responds. */
    boolean listens() {
        Await.until(
                LIMIT,
                OFTEN,
                () -> {
                    final int count = session.pollEgress();
                    keepAlive();
                    return count == 0;
                });
        final long before = answers;
        askForAll();
        return Await.until(
                LIMIT,
                OFTEN,
                () -> {
                    session.pollEgress();
                    keepAlive();
                    return answers > before;
                });
    }

    /** Sends Goodbye, so that the balancer releases the client's slots immediately. */
    @Override
    public void close() {
        final ClientGoodbyeEncoder goodbye =
                new ClientGoodbyeEncoder().wrapAndApplyHeader(buffer, 0, sent).clientId(clientId);
        Await.until(Duration.ofSeconds(2), OFTEN, () -> offer(goodbye.encodedLength()));
        CloseHelper.quietCloseAll(session, driver);
    }
}
