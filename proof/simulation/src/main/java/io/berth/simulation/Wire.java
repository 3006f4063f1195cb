package io.berth.simulation;

import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Placement;
import io.berth.client.transport.RunPublisher;
import io.berth.cluster.EgressPublisher;
import io.berth.cluster.EgressSessions;
import io.berth.cluster.IngressAdapter;
import io.berth.cluster.Outbox;
import io.berth.cluster.PlacementCertifier;
import io.berth.cluster.ServiceEvents;
import io.berth.placement.PlacementCommands;
import io.berth.placement.PlacementOutput;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.PeerVersionDecoder;
import io.berth.simulation.check.CheckFailure;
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
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The codecs of the real processes between the simulated ones: what peers say to the log is encoded
 * by them and decoded by the adapter of the node, what the log says is encoded by the publisher of
 * the leader, with real certificates, and decoded by client and worker.
 */
public final class Wire {
    private static final long KEY_ID = 1;

    private final CallRecorder<PlacementCommands> decoded =
            new CallRecorder<>(PlacementCommands.class);
    private final CallRecorder<PlacementOutput> refused = new CallRecorder<>(PlacementOutput.class);
    private final StructureCheck structure = StructureCheck.protocol();
    private final Events events = new Events();
    private final Egress egress = new Egress();
    private final IngressAdapter ingress =
            new IngressAdapter(decoded.target(), refused.target(), events);
    private final KeyFile keys;
    private final RunPublisher runs =
            new RunPublisher(
                    (nowNs, endpoint, incarnation, buffer, length) -> keep(buffer, length));
    private final Tampering tampering;
    private byte[] toWorker;
    private EgressPublisher publisher;
    private long term = -1;

    /**
     * @param random for the keys of the workers, which are called worker-0, worker-1, …
     */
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

    /** All nodes are other processes now: nothing is known of any session. */
    void restart() {
        publisher = EgressPublisher.over(egress, new PlacementCertifier(keys), events);
        term = -1;
    }

    /** Checks certificates as the worker of this name does. */
    public PlacementVerifier verifier(final String workerName) {
        return new KeyVerifier(keys, workerName);
    }

    // ---- to the log

    /** What the node makes of a message. */
    public List<Call> decode(final long sessionId, final DirectBuffer message, final int length) {
        ingress.onMessage(0, sessionId, 0, message, 0, length);
        final List<Call> entry = decoded.take();
        if (entry.isEmpty() || events.problem != null) {
            throw new CheckFailure(
                    "a message that its sender encoded does not decode: " + events.problem);
        }
        return entry;
    }

    // ---- from the log

    /**
     * What the leader makes of something that the state machine said.
     *
     * @param number that it must give the message (rule 5).
     */
    public byte[] encode(
            final long sessionId, final long ofTerm, final long number, final Call message) {
        return encode(sessionId, PeerVersionDecoder.SCHEMA_VERSION, ofTerm, number, message);
    }

    /** The same for a peer that has announced this version of the schemas. */
    byte[] encode(
            final long sessionId,
            final int version,
            final long ofTerm,
            final long number,
            final Call message) {
        begin(ofTerm);
        publisher.onPeerVersion(sessionId, version);
        asTold(message, version).applyTo(publisher);
        final byte[] encoded = egress.messages.get(sessionId);
        if (encoded == null || events.problem != null) {
            throw new CheckFailure("not encoded: " + message + ", " + events.problem);
        }
        if (numberOf(encoded) != number) {
            throw new CheckFailure(
                    "numbered "
                            + numberOf(encoded)
                            + " and not "
                            + number
                            + " in its session: "
                            + message);
        }
        return encoded;
    }

    private Call asTold(final Call message, final int version) {
        // A client of release 0.2 does at any higher level what today's client does at level 2.
        final Call told =
                version == 2 && message.name().equals("clientWelcome")
                        ? message.with("featureLevel", 2)
                        : message;
        return told.has("leaseNs")
                ? told.with("leaseNs", tampering.leaseNs(told.number("leaseNs")))
                : told;
    }

    /** By session, what the leader makes of something that names no session. */
    Map<Long, byte[]> encodeForAll(final long ofTerm, final Call said) {
        begin(ofTerm);
        said.applyTo(publisher);
        return new TreeMap<>(egress.messages);
    }

    private void begin(final long ofTerm) {
        if (term != ofTerm) {
            term = ofTerm;
            publisher.onNewTerm(ofTerm);
        }
        egress.messages.clear();
    }

    /** Every message of the balancer begins with its term and its number. */
    private static long numberOf(final byte[] message) {
        return new UnsafeBuffer(message)
                .getLong(
                        MessageHeaderDecoder.ENCODED_LENGTH + Long.BYTES,
                        MessageHeaderDecoder.BYTE_ORDER);
    }

    /** Hands a client what the leader has encoded. */
    public void deliver(final ClientProtocol protocol, final long nowNs, final byte[] message) {
        final long malformed = protocol.malformed();
        protocol.onBalancerMessage(nowNs, checked(message), 0);
        if (protocol.malformed() != malformed) {
            throw new CheckFailure("a client can't read what the leader encoded");
        }
    }

    /** Hands a worker what the leader has encoded. */
    public void deliver(final WorkerProtocol protocol, final long nowNs, final byte[] message) {
        final long malformed = protocol.counts().malformed;
        protocol.onBalancerMessage(nowNs, checked(message), 0);
        if (protocol.counts().malformed != malformed) {
            throw new CheckFailure("a worker can't read what the leader encoded");
        }
    }

    private UnsafeBuffer checked(final byte[] message) {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        final int code = structure.check(buffer, 0, message.length);
        if (code != StructureCheck.OK) {
            throw new CheckFailure(
                    "the leader encoded what is not sound: " + StructureCheck.describe(code));
        }
        return buffer;
    }

    // ---- between clients and workers

    /** What a client sends to a worker: a placement with its payload. */
    public byte[] run(final Placement placement, final DirectBuffer payload) {
        runs.run(0, placement, payload, 0, payload.capacity());
        return toWorker;
    }

    /** The same for a call that wants a stream, or whose payload follows in chunks. */
    public byte[] openRun(
            final Placement placement,
            final InvokeRequest request,
            final long payloadId,
            final DirectBuffer payload) {
        runs.openRun(0, placement, request, payloadId, payload, 0);
        return toWorker;
    }

    /** What a client sends when it has the result. */
    public byte[] resultAck(final Placement placement) {
        runs.resultAck(0, placement);
        return toWorker;
    }

    private boolean keep(final DirectBuffer buffer, final int length) {
        toWorker = copy(buffer, length);
        return true;
    }

    /** A message that its sender uses again. */
    public static byte[] copy(final DirectBuffer message, final int length) {
        final byte[] copy = new byte[length];
        message.getBytes(0, copy);
        return copy;
    }

    /** Takes what the publisher offers. */
    private static final class Egress implements EgressSessions {
        /** By session, the last one. */
        private final Map<Long, byte[]> messages = new TreeMap<>();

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
            messages.put(session, message);
            buffer.getBytes(offset, message);
            return Outbox.SENT;
        }
    }

    /** What must not happen to messages of our own. */
    private static final class Events implements ServiceEvents {
        private String problem;

        @Override
        public void onDigestMarked(
                final long entries, final long rollingDigest, final long structuralDigest) {
            // of no interest here
        }

        @Override
        public void onKeyMissing(final String workerName) {
            problem = "no key for " + workerName;
        }

        @Override
        public void onOversizedEgress(final int length) {
            problem = "an answer of " + length + " bytes";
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
}
