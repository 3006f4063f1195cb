package io.berth.placement.message;

import io.berth.placement.state.FeatureLevel;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/**
 * A message from the state machine to a client, worker or operator. Message objects are reused, so
 * the receiver must read one during the call.
 */
public abstract class EgressMessage {
    /** Offset that keeps output kinds distinct from log entry kinds in the digest. */
    static final long FIRST_KIND = 1000;

    /** The destination cluster session. */
    public long sessionId;

    /** The feature level in force. Fields of later levels are neither digested nor sent. */
    int level = FeatureLevel.NEWEST;

    final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final int kind;

    /** Creates a message that {@code kind} identifies in the digest. */
    EgressMessage(final int kind) {
        this.kind = kind;
    }

    /** The newest schema version in which the message may be sent at its feature level. */
    public final int newestVersion() {
        return level;
    }

    final void addTo(final StateDigest digest) {
        digest.add(FIRST_KIND + kind);
        digest.add(sessionId);
        digest(digest);
    }

    /** Digests all fields except the session. The order must never change between releases. */
    abstract void digest(StateDigest digest);

    /**
     * Encodes the message at offset 0 and returns its length, including the header. The leader
     * fills in the term, egress number and certificate later.
     */
    public final int encode(final MutableDirectBuffer buffer) {
        return MessageHeaderEncoder.ENCODED_LENGTH + write(buffer);
    }

    public static BooleanType bool(final boolean value) {
        return value ? BooleanType.TRUE : BooleanType.FALSE;
    }

    /** Writes the header and fields, and returns the length without the header. */
    abstract int write(MutableDirectBuffer buffer);
}
