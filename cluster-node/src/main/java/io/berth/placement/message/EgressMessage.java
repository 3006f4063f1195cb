package io.berth.placement.message;

import io.berth.placement.state.FeatureLevel;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/**
 * A message of the state machine to one client, worker or operator. The state machine fills the
 * object of a kind again for each message: whoever is handed one reads it during the call.
 * Durations in nanoseconds.
 */
public abstract class EgressMessage {
    /** Kinds of outputs have digests apart from those of entries. */
    static final long FIRST_KIND = 1000;

    /** The cluster session that it is for. */
    public long sessionId;

    /** The feature level in force. Fields of later levels are neither digested nor sent. */
    int level = FeatureLevel.NEWEST;

    final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final int kind;

    /**
     * @param kind what the digest knows the message by.
     */
    EgressMessage(final int kind) {
        this.kind = kind;
    }

    /** The newest schema version in which the message may be sent at its feature level. */
    public final int newestVersion() {
        // Release 0.2 sends messages of version 2 at level 1, too.
        return Math.max(2, level);
    }

    final void addTo(final StateDigest digest) {
        digest.add(FIRST_KIND + kind);
        digest.add(sessionId);
        digest(digest);
    }

    /** Adds all fields but the session; in this order from the first release on. */
    abstract void digest(StateDigest digest);

    /**
     * Writes the message at the start of the buffer. Term, egress number and certificate are left
     * to the leader, who alone has them.
     *
     * @return its length with the header.
     */
    public final int encode(final MutableDirectBuffer buffer) {
        return MessageHeaderEncoder.ENCODED_LENGTH + write(buffer);
    }

    public static BooleanType bool(final boolean value) {
        return value ? BooleanType.TRUE : BooleanType.FALSE;
    }

    /** Writes header and fields. @return length of the fields. */
    abstract int write(MutableDirectBuffer buffer);
}
