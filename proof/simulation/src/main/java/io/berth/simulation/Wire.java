package io.berth.simulation;

import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.PingResult;
import io.berth.client.protocol.Placement;
import io.berth.client.transport.RunPublisher;
import io.berth.cluster.DemandAdapter;
import io.berth.cluster.EgressPublisher;
import io.berth.cluster.EgressSessions;
import io.berth.cluster.IngressAdapter;
import io.berth.cluster.LeaderPulses;
import io.berth.cluster.Outbox;
import io.berth.cluster.PlacementCertifier;
import io.berth.cluster.QueryAdapter;
import io.berth.cluster.ServiceEvents;
import io.berth.demand.DemandBoard;
import io.berth.migration.LevelRule;
import io.berth.placement.PlacementCommands;
import io.berth.placement.PlacementOutput;
import io.berth.placement.view.ClusterDirectory;
import io.berth.placement.view.HomeList;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.wire.KeyFile;
import io.berth.wire.PlacementMac;
import io.berth.wire.StructureCheck;
import io.berth.worker.protocol.PlacementVerifier;
import io.berth.worker.protocol.WorkerProtocol;
import io.berth.worker.transport.KeyVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Connects simulated processes through the production codecs. The node's ingress adapter decodes
 * what peers encode. The leader's publisher encodes the state machine's outputs, with real
 * certificates, and clients and workers decode them.
 */
public final class Wire {
    private static final long KEY_ID = 1;

    private final CallRecorder<PlacementCommands> decoded =
            new CallRecorder<>(PlacementCommands.class);
    private final CallRecorder<PlacementOutput> refused = new CallRecorder<>(PlacementOutput.class);
    private final StructureCheck structure = StructureCheck.protocol();
    private final Events events = new Events();
    private final Map<Long, byte[]> sent = new TreeMap<>();
    private final Egress egress = new Egress(sent::put);
    private final IngressAdapter ingress =
            new IngressAdapter(decoded.target(), refused.target(), events);
    private final KeyFile keys;
    private final RunPublisher runs =
            new RunPublisher((nowNs, to, incarnation, buffer, length) -> keep(buffer, length));
    private final Tampering tampering;
    private byte[] toWorker;
    private EgressPublisher publisher;
    private long term = -1;

    /** Generates keys from {@code random} for the workers named worker-0, worker-1 and so on. */
    public Wire(final LongSupplier random, final int workers, final Tampering tampering) {
        this.tampering = tampering;
        final List<KeyFile.Entry> entries = new ArrayList<>();
        for (int i = 0; i < workers; i++) {
            final byte[] key = new byte[PlacementMac.KEY_LENGTH];
            for (int k = 0; k < key.length; k++) {
                key[k] = (byte) random.getAsLong();
            }
            entries.add(new KeyFile.Entry("worker-" + i, KEY_ID, key));
        }
        keys = KeyFile.of(entries);
        restart();
    }

    /** Simulates a restart of all nodes, which forgets the egress state of every session. */
    void restart() {
        publisher = EgressPublisher.over(egress, new PlacementCertifier(keys), events);
        term = -1;
    }

    /** Returns the certificate verifier of the named worker. */
    public PlacementVerifier verifier(final String workerName) {
        return new KeyVerifier(keys, workerName);
    }

    // ---- ingress

    /** Decodes a message into Raft log commands, as a node does. */
    public List<Call> decode(final long sessionId, final DirectBuffer message, final int length) {
        ingress.onMessage(0, sessionId, 0, message, 0, length);
        final List<Call> entry = decoded.take();
        if (entry.isEmpty() || events.problem != null) {
            throw new CheckFailure("an encoded message cannot be decoded: " + events.problem);
        }
        return entry;
    }

    // ---- egress

    /** Encodes an output as the leader does, and checks that it gets {@code number} (rule 5). */
    public byte[] encode(
            final long sessionId, final long ofTerm, final long number, final Call message) {
        // The explorer has no Demand reports, so its peers are told a level without them.
        return encode(sessionId, LevelRule.DEMAND.level() - 1, ofTerm, number, message);
    }

    /** Encodes an output for a peer that announced the given schema version. */
    byte[] encode(
            final long sessionId,
            final int version,
            final long ofTerm,
            final long number,
            final Call message) {
        begin(ofTerm);
        publisher.onPeerVersion(sessionId, version);
        asTold(message, version).applyTo(publisher);
        final byte[] encoded = sent.get(sessionId);
        if (encoded == null || events.problem != null) {
            throw new CheckFailure(
                    "a message could not be encoded: " + message + ", " + events.problem);
        }
        if (numberOf(encoded) != number) {
            throw new CheckFailure(
                    "a message has number "
                            + numberOf(encoded)
                            + " instead of "
                            + number
                            + " in its session: "
                            + message);
        }
        return encoded;
    }

    private Call asTold(final Call message, final int version) {
        // An older client behaves as the current one does at the level of its schema version.
        final String field = message.name().equals("clientWelcome") ? "featureLevel" : "level";
        final Call told =
                message.has(field) && message.number(field) > version
                        ? message.with(field, version)
                        : message;
        return told.has("leaseNs")
                ? told.with("leaseNs", tampering.leaseNs(told.number("leaseNs")))
                : told;
    }

    /** Encodes a broadcast output and returns the messages by session ID. */
    Map<Long, byte[]> encodeForAll(final long ofTerm, final Call said) {
        begin(ofTerm);
        said.applyTo(publisher);
        return new TreeMap<>(sent);
    }

    private void begin(final long ofTerm) {
        if (term != ofTerm) {
            term = ofTerm;
            publisher.onNewTerm(ofTerm);
        }
        sent.clear();
    }

    /** Returns the leader's pulse if the Demand message asks for one, or else null. */
    byte[] pulse(
            final ClusterDirectory directory,
            final long ofTerm,
            final long sessionId,
            final byte[] demand) {
        begin(ofTerm);
        new LeaderPulses(publisher, () -> directory).onDemand(sessionId, checked(demand), 0);
        return sent.get(sessionId);
    }

    /** Returns the leader's responses to a Demand message. */
    List<byte[]> advise(
            final DemandBoard board, final long ofTerm, final long sessionId, final byte[] demand) {
        final List<byte[]> advice = new ArrayList<>();
        final DemandAdapter adapter =
                new DemandAdapter(
                        board,
                        new Egress((session, bytes) -> advice.add(bytes)),
                        (session, function) -> true);
        adapter.onNewTerm(ofTerm);
        adapter.onDemand(sessionId, checked(demand), 0);
        return advice;
    }

    /** Returns the leader's responses to ListHomes or QueryWorker. */
    List<byte[]> query(
            final HomeList list,
            final LongPredicate isSilent,
            final long sessionId,
            final byte[] question) {
        final List<byte[]> parts = new ArrayList<>();
        new QueryAdapter(
                        list,
                        isSilent,
                        new Egress((session, bytes) -> parts.add(bytes)),
                        (session, function) -> true)
                .onQuery(sessionId, checked(question), 0);
        return parts;
    }

    private static long numberOf(final byte[] message) {
        return new UnsafeBuffer(message)
                .getLong(
                        MessageHeaderDecoder.ENCODED_LENGTH + Long.BYTES,
                        MessageHeaderDecoder.BYTE_ORDER);
    }

    /** Delivers an encoded message to a client, and fails if it is malformed. */
    public void deliver(final ClientProtocol protocol, final long nowNs, final byte[] message) {
        final long malformed = protocol.malformed();
        protocol.onBalancerMessage(nowNs, checked(message), 0);
        if (protocol.malformed() != malformed) {
            throw new CheckFailure("a client cannot decode the leader's message");
        }
    }

    /** Delivers an encoded message to a worker, and fails if it is malformed. */
    public void deliver(final WorkerProtocol protocol, final long nowNs, final byte[] message) {
        final long malformed = protocol.counts().malformed;
        protocol.onBalancerMessage(nowNs, checked(message), 0);
        if (protocol.counts().malformed != malformed) {
            throw new CheckFailure("a worker cannot decode the leader's message");
        }
    }

    private UnsafeBuffer checked(final byte[] message) {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        final int code = structure.check(buffer, 0, message.length);
        if (code != StructureCheck.OK) {
            throw new CheckFailure(
                    "the leader encoded a malformed message: " + StructureCheck.describe(code));
        }
        return buffer;
    }

    // ---- between clients and workers

    /** Encodes a client's message to a worker: a placement with its payload. */
    public byte[] run(final Placement placement, final DirectBuffer payload) {
        runs.run(0, placement, payload, 0, payload.capacity());
        return toWorker;
    }

    /** Encodes the first message of a call with a streamed result or a chunked payload. */
    public byte[] openRun(
            final Placement placement,
            final InvokeRequest request,
            final long payloadId,
            final DirectBuffer payload) {
        runs.openRun(0, placement, request, payloadId, payload, 0);
        return toWorker;
    }

    /** Encodes a client's acknowledgement of a result. */
    public byte[] resultAck(final Placement placement) {
        runs.resultAck(0, placement);
        return toWorker;
    }

    private boolean keep(final DirectBuffer buffer, final int length) {
        toWorker = copy(buffer, length);
        return true;
    }

    /** Copies a message out of a buffer that its sender will reuse. */
    public static byte[] copy(final DirectBuffer message, final int length) {
        final byte[] copy = new byte[length];
        message.getBytes(0, copy);
        return copy;
    }

    /** Captures the messages that the publisher offers. */
    private record Egress(BiConsumer<Long, byte[]> messages) implements EgressSessions {

        @Override
        public boolean isLeader() {
            return true;
        }

        @Override
        public boolean isOpen(final long session) {
            return true;
        }

        @Override
        public int offer(
                final long session, final DirectBuffer buffer, final int offset, final int length) {
            final byte[] message = new byte[length];
            buffer.getBytes(offset, message);
            messages.accept(session, message);
            return Outbox.SENT;
        }
    }

    /** Records encoding and decoding problems, which Berth's own messages must never cause. */
    private static final class Events implements ServiceEvents {
        private String problem;

        @Override
        public void onDigestMarked(
                final long entries, final long rollingDigest, final long structuralDigest) {
            // Digests are irrelevant to encoding.
        }

        @Override
        public void onKeyMissing(final String workerName) {
            problem = "no key for " + workerName;
        }

        @Override
        public void onOversizedEgress(final int length) {
            problem = "a response of " + length + " bytes";
        }

        @Override
        public void onUndecodable() {
            problem = "undecodable";
        }

        @Override
        public void onInternalError(final Throwable failure) {
            problem = failure.toString();
        }
    }

    PingResult ping(
            final Placement placement, final int version, final Predicate<byte[]> transport) {
        final PingResult result = runs.ping(0, placement, version);
        return result != PingResult.SENT || transport.test(toWorker) ? result : PingResult.REFUSED;
    }
}
