package io.berth.node.access;

import static io.aeron.cluster.ConsensusModule.Configuration.AUTHENTICATOR_SUPPLIER_PROP_NAME;

import io.aeron.Aeron;
import io.aeron.security.Authenticator;
import io.aeron.security.SessionProxy;
import io.berth.cluster.Principal;
import io.berth.cluster.SessionLimits;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.schemas.protocol.KeyRole;
import io.berth.tls.Nonces;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.PublicKey;
import io.berth.wire.Refusal;
import io.berth.wire.SessionCredentials;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Decides which peers get a session. Runs on the consensus thread, except for signature checks:
 * each takes milliseconds, so hundreds would delay the leader's heartbeats.
 */
public final class SessionAuthenticator implements Authenticator {
    public static final String REPLACED_WARNING =
            "warning: with -D"
                    + AUTHENTICATOR_SUPPLIER_PROP_NAME
                    + " keys cannot be verified, so nobody can connect while keys are required:"
                    + " restart the nodes without that option; 'berth keys require --undo' works"
                    + " after that";

    private static final byte[] NO_PRINCIPAL = {};

    private final NodeConfiguration configuration;
    private final NodeAccess access;
    private final CallerLimit callers;
    private final IngressGuard guard;
    private final Executor checker;
    private final boolean isOnLoopback;
    private final Long2ObjectHashMap<Applicant> applicants = new Long2ObjectHashMap<>();

    /** The keys with which nodes have logged in during a hold. A restored list may be outdated. */
    private final Set<PublicKey> nodeKeys = new HashSet<>();

    private static final class Applicant {
        private long askedMs;
        private PublicKey key;
        private boolean isCaller;
        private boolean isOperator;
        private boolean isExcepted;
        private int nodeId;

        /** The fingerprint of the CA that the peer has seen, or null if it has no link. */
        private byte[] authority;

        /** The challenge to sign, or null if none was sent or the peer has been refused. */
        private byte[] nonce;

        /** Null until the peer responds. Completes with null if the signature is invalid. */
        private CompletableFuture<byte[]> ticketHash;
    }

    public SessionAuthenticator(
            final NodeConfiguration configuration,
            final NodeAccess access,
            final SessionLimits limits,
            final IngressGuard guard,
            final Executor checker) {
        this.configuration = configuration;
        this.access = access;
        this.guard = guard;
        this.checker = checker;
        callers = new CallerLimit(limits);
        isOnLoopback = configuration.self().ingress().startsWith("127.0.0.1:");
    }

    /** Returns whether a system property replaces this authenticator with a custom one. */
    public static boolean isReplaced() {
        return System.getProperty(AUTHENTICATOR_SUPPLIER_PROP_NAME) != null;
    }

    @Override
    public void onConnectRequest(
            final long sessionId, final byte[] encodedCredentials, final long nowMs) {
        if (isMembersQuery(sessionId)) {
            return;
        }
        final long limitMs =
                CallerLimit.OPENING_MS + TimeUnit.NANOSECONDS.toMillis(configuration.pausesNs());
        applicants.values().removeIf(gone -> nowMs - gone.askedMs > limitMs);
        final Applicant applicant = new Applicant();
        applicant.askedMs = nowMs;
        applicant.key = SessionCredentials.keyOf(encodedCredentials);
        applicant.isCaller = SessionCredentials.isCaller(encodedCredentials);
        applicant.isOperator = SessionCredentials.isOperator(encodedCredentials);
        applicant.nodeId =
                applicant.key == null
                        ? Principal.NO_NODE
                        : NodeSession.memberAt(guard.responseChannel(), configuration.memberList());
        applicant.isExcepted = guard.isRequestExcepted();
        applicant.authority = guard.authorityOfRequest();
        applicants.put(sessionId, applicant);
        guard.bindToRequest(sessionId);
    }

    /** Detects backup queries and heartbeats, which arrive on the members-only consensus port. */
    private static boolean isMembersQuery(final long sessionId) {
        return sessionId == Aeron.NULL_VALUE;
    }

    @Override
    public void onConnectedSession(final SessionProxy session, final long nowMs) {
        final Applicant applicant = applicants.get(session.sessionId());
        if (isMembersQuery(session.sessionId())) {
            session.authenticate(NO_PRINCIPAL);
        } else if (applicant == null) {
            session.reject();
        } else if (isHeld(applicant)) {
            // Aeron asks again. Meanwhile the login must not keep the nodes' logins waiting.
            guard.onLoginOver(session.sessionId());
        } else if (!turnsAway(session, applicant, nowMs)) {
            if (hasToSign(applicant)) {
                applicant.nonce = Nonces.generate(applicant.authority);
                session.challenge(SessionCredentials.challenge(applicant.nonce));
            } else {
                admit(session, NO_PRINCIPAL, nowMs);
            }
        }
    }

    private boolean isHeld(final Applicant applicant) {
        return access.holdsLogins()
                && applicant.nodeId == Principal.NO_NODE
                && !nodeKeys.contains(applicant.key);
    }

    /**
     * Returns whether to challenge the peer. If keys are optional, a cluster on loopback skips
     * signatures that would not change the peer's rights, which saves commands 0.1 s.
     */
    private boolean hasToSign(final Applicant applicant) {
        final AccessList list = access.inForce();
        final Grant grant = list.find(applicant.key);
        if (applicant.nodeId != Principal.NO_NODE || list.isRequired() || access.holdsLogins()) {
            return true;
        }
        return grant != null
                && !(isOnLoopback
                        && (grant.mayDoEverything()
                                || grant.role() == KeyRole.WORKER
                                        && configuration.keys().newest(grant.name()) != null));
    }

    @Override
    public void onChallengeResponse(final long sessionId, final byte[] response, final long nowMs) {
        final Applicant applicant = applicants.get(sessionId);
        if (applicant == null || applicant.nonce == null) {
            applicants.remove(sessionId);
        } else if (applicant.ticketHash == null) {
            final byte[] nonce = applicant.nonce;
            applicant.ticketHash =
                    CompletableFuture.supplyAsync(
                                    () -> SessionCredentials.verify(applicant.key, nonce, response),
                                    checker)
                            .exceptionally(failure -> null);
        }
    }

    @Override
    public void onChallengedSession(final SessionProxy session, final long nowMs) {
        final Applicant applicant = applicants.get(session.sessionId());
        if (applicant == null) {
            session.reject();
        } else if (applicant.ticketHash != null && applicant.ticketHash.isDone()) {
            final byte[] ticketHash = applicant.ticketHash.join();
            if (ticketHash == null) {
                tell(session, applicant, SessionCredentials.refused(Refusal.BAD_SIGNATURE));
            } else if (!turnsAway(session, applicant, nowMs)) {
                if (access.holdsLogins()) {
                    nodeKeys.add(applicant.key);
                }
                admit(
                        session,
                        new Principal(applicant.key, ticketHash, applicant.nodeId).encode(),
                        nowMs);
            }
        }
    }

    private boolean turnsAway(
            final SessionProxy session, final Applicant applicant, final long nowMs) {
        final AccessList list = access.inForce();
        final Refusal refusal = list.refusal(applicant.key);
        final Grant grant = list.find(applicant.key);
        if (refusal != null && applicant.nodeId == Principal.NO_NODE) {
            tell(session, applicant, SessionCredentials.refused(refusal));
            return true;
        }
        if (applicant.isExcepted && grant != null && grant.mayDoEverything()) {
            tell(session, applicant, SessionCredentials.refused(Refusal.NEEDS_LINK));
            return true;
        }
        if (hasNoRoom(applicant, grant, nowMs)) {
            tell(session, applicant, SessionCredentials.taken());
            return true;
        }
        return false;
    }

    /** Checks the session limits. Peers without a role count as workers. */
    private boolean hasNoRoom(final Applicant applicant, final Grant grant, final long nowMs) {
        if (applicant.isCaller || grant != null && !grant.tenants().isEmpty()) {
            return callers.isReached(nowMs);
        }
        final boolean operates =
                applicant.nodeId != Principal.NO_NODE
                        || (grant == null ? applicant.isOperator : grant.mayDoEverything());
        return !operates && callers.isReachedForWorkers(nowMs);
    }

    /** Sends the reason for a refusal as a challenge. The peer's response leads to rejection. */
    private void tell(final SessionProxy session, final Applicant applicant, final byte[] why) {
        if (session.challenge(why)) {
            guard.onLoginOver(session.sessionId());
            applicant.nonce = null;
            applicant.ticketHash = null;
        }
    }

    private void admit(final SessionProxy session, final byte[] principal, final long nowMs) {
        if (session.authenticate(principal)) {
            applicants.remove(session.sessionId());
            callers.onAdmitted(session.sessionId(), nowMs);
        }
    }
}
