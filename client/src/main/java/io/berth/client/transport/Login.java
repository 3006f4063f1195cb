package io.berth.client.transport;

import io.aeron.security.CredentialsSupplier;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.ResumeSessionEncoder;
import io.berth.tls.ClusterTls;
import io.berth.tls.Nonces;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import io.berth.wire.Refusal;
import io.berth.wire.SessionCredentials;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Authenticates a peer to the nodes, and records why they refuse a session. Each {@link
 * ClusterLink} has its own, used only on the link's thread.
 */
public final class Login implements CredentialsSupplier {
    private final boolean isCaller;
    private final Supplier<Identity> key;
    private Identity identity;
    private UUID ticket;
    private byte[] challenge = {};
    private boolean hasSigned;
    private boolean isOperator;
    private Predicate<byte[]> maySign = nonce -> true;

    /**
     * Creates a login.
     *
     * @param isCaller whether the peer only invokes functions.
     * @param key supplies the key, or null. It is called for each session, so that a key file can
     *     be replaced while the process runs.
     * @throws IllegalArgumentException if the key cannot be read now.
     */
    public Login(final boolean isCaller, final Supplier<Identity> key) {
        this.isCaller = isCaller;
        this.key = key;
        identity = key.get();
    }

    /** Returns the login of an operator, who may use one of the cluster's reserved sessions. */
    public static Login ofOperator(final Supplier<Identity> key) {
        final Login login = new Login(false, key);
        login.isOperator = true;
        return login;
    }

    /** Signs only the challenges of this cluster from now on. */
    void limitTo(final ClusterTls cluster) {
        maySign = cluster::maySign;
    }

    @Override
    public byte[] encodedCredentials() {
        try {
            identity = key.get();
        } catch (final IllegalArgumentException ignored) {
            // The key file is being replaced, so try the previous key.
        }
        return isOperator && identity == null
                ? SessionCredentials.operator()
                : SessionCredentials.request(isCaller, publicKey());
    }

    @Override
    public byte[] onChallenge(final byte[] encodedChallenge) {
        challenge = encodedChallenge;
        if (identity == null || isRelayed()) {
            return new byte[0];
        }
        if (ticket == null) {
            ticket = UUID.randomUUID();
        }
        hasSigned = true;
        return SessionCredentials.response(identity, challenge, ticket);
    }

    private boolean isRelayed() {
        final byte[] nonce = SessionCredentials.nonceOf(challenge);
        return nonce != null && !maySign.test(nonce);
    }

    /** Returns the key pair of the last session request, or null. */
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

    /** Whether the last attempt failed because the cluster had no session left for callers. */
    boolean isTurnedAway() {
        return SessionCredentials.isTaken(challenge);
    }

    /** Returns why the last attempt's key was refused, with the remedy, or an empty string. */
    String refusal() {
        if (isRelayed()) {
            return Nonces.RELAYED;
        }
        final Refusal refusal = SessionCredentials.refusalOf(challenge);
        return refusal == null ? "" : refusal.advice(publicKey());
    }

    /**
     * Returns the message that resumes this session with a new leader, or null if none is needed.
     */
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
