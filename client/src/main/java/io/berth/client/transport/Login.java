package io.berth.client.transport;

import io.aeron.security.CredentialsSupplier;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.ResumeSessionEncoder;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import io.berth.wire.Refusal;
import io.berth.wire.SessionCredentials;
import java.util.UUID;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Shows the nodes who a peer is, and hears why they give it no session. For one {@link
 * ClusterLink}, on its thread.
 */
public final class Login implements CredentialsSupplier {
    private final boolean isCaller;
    private final Supplier<Identity> key;
    private Identity identity;
    private UUID ticket;
    private byte[] challenge = {};
    private boolean hasSigned;
    private boolean isOperator;

    /**
     * @param isCaller whether the peer only wants to call functions.
     * @param key gives null where there is none. Asked for each session, so that a file can be
     *     replaced under a running process.
     * @throws IllegalArgumentException with one line where the key can't be read now.
     */
    public Login(final boolean isCaller, final Supplier<Identity> key) {
        this.isCaller = isCaller;
        this.key = key;
        identity = key.get();
    }

    /**
     * Returns the login of a peer that operates the cluster, and so may take a reserved session.
     */
    public static Login ofOperator(final Supplier<Identity> key) {
        final Login login = new Login(false, key);
        login.isOperator = true;
        return login;
    }

    @Override
    public byte[] encodedCredentials() {
        try {
            identity = key.get();
        } catch (final IllegalArgumentException ignored) {
            // Its file is being replaced: the key of before is tried.
        }
        return isOperator && identity == null
                ? SessionCredentials.operator()
                : SessionCredentials.request(isCaller, publicKey());
    }

    @Override
    public byte[] onChallenge(final byte[] encodedChallenge) {
        challenge = encodedChallenge;
        if (identity == null) {
            return new byte[0];
        }
        if (ticket == null) {
            ticket = UUID.randomUUID();
        }
        hasSigned = true;
        return SessionCredentials.response(identity, challenge, ticket);
    }

    /** The pair of the last request for a session; null: none. */
    public Identity identity() {
        return identity;
    }

    private PublicKey publicKey() {
        return identity == null ? null : identity.publicKey();
    }

    void onAttempt() {
        challenge = new byte[0];
        hasSigned = false;
    }

    /** Whether the last attempt met a cell without a session for callers. */
    boolean isTurnedAway() {
        return SessionCredentials.isTaken(challenge);
    }

    /** Why the last attempt was refused for its key, and what to do; empty: it was not. */
    String refusal() {
        final Refusal refusal = SessionCredentials.refusalOf(challenge);
        return refusal == null ? "" : refusal.advice(publicKey());
    }

    /** What a new leader wants to hear first on the session that was just opened; null: nothing. */
    DirectBuffer resumption() {
        if (!hasSigned) {
            return null;
        }
        final UnsafeBuffer message =
                new UnsafeBuffer(
                        new byte
                                [MessageHeaderEncoder.ENCODED_LENGTH
                                        + ResumeSessionEncoder.BLOCK_LENGTH]);
        new ResumeSessionEncoder()
                .wrapAndApplyHeader(message, 0, new MessageHeaderEncoder())
                .ticketHigh(ticket.getMostSignificantBits())
                .ticketLow(ticket.getLeastSignificantBits());
        return message;
    }
}
