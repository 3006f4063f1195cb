package io.berth.node.access;

import io.aeron.ControlledFragmentAssembler;
import io.aeron.Image;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.ChallengeResponseDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionConnectRequestDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.berth.cluster.ResponseTarget;
import io.berth.link.DatagramLinks;
import io.berth.node.member.NodeAccess;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.ResumeSessionDecoder;
import io.berth.transport.AeronMember;
import io.berth.wire.Grant;
import io.berth.wire.SessionCredentials;
import java.security.MessageDigest;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Binds each session to its peer's publication. Aeron trusts the session id in a message, and ids
 * are sequential, so anyone could otherwise impersonate a logged-in operator. It also paces logins.
 * Runs on the consensus thread and costs one lookup per message.
 */
public final class IngressGuard implements ControlledFragmentHandler {
    /** The offset of the session id in every ingress message except the connect request. */
    private static final int SESSION_ID =
            MessageHeaderDecoder.ENCODED_LENGTH
                    + SessionMessageHeaderDecoder.clusterSessionIdEncodingOffset();

    private static final int RESUME_LENGTH =
            AeronCluster.SESSION_HEADER_LENGTH
                    + MessageHeaderDecoder.ENCODED_LENGTH
                    + ResumeSessionDecoder.BLOCK_LENGTH;

    private final NodeAccess access;
    private final Long2ObjectHashMap<Image> images = new Long2ObjectHashMap<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final SessionConnectRequestDecoder request = new SessionConnectRequestDecoder();
    private final LoginWindow workerLogins = new LoginWindow();
    private final LoginWindow otherLogins = new LoginWindow();
    private final PeerVersions versions = new PeerVersions();
    private LoginWindow window;
    private ControlledFragmentHandler consensus;
    private BooleanSupplier isPaused = () -> false;
    private Image requester;
    private String responseChannel = "";

    /** Null without links. With them, the driver shares the consensus thread. */
    private DatagramLinks links;

    public IngressGuard(final NodeAccess access) {
        this.access = access;
    }

    /**
     * Inserts this guard in front of the consensus module by reflection, as Aeron has no hook. This
     * must happen before the first election finishes.
     *
     * @param paused whether all messages must stay in their streams for now.
     */
    public void install(final ConsensusModule module, final BooleanSupplier paused) {
        isPaused = paused;
        final Object adapter = AeronMember.INGRESS_ADAPTER.read(AeronMember.CONDUCTOR.read(module));
        consensus =
                ((ControlledFragmentAssembler) AeronMember.INGRESS_ASSEMBLER.read(adapter))
                        .delegate();
        AeronMember.INGRESS_ASSEMBLER.write(adapter, new IngressAssembler(this));
    }

    public void follow(final DatagramLinks ofDriver) {
        links = ofDriver;
    }

    /**
     * Returns whether the connect request being handled has come over UDP, although links are
     * required.
     */
    boolean isRequestExcepted() {
        return links != null
                && requester != null
                && links.udp().isRequired()
                && !links.isLinked(requester.sessionId());
    }

    /** Returns {@link DatagramLinks#authorityShownTo} for the connect request being handled. */
    byte[] authorityOfRequest() {
        return links == null || requester == null
                ? null
                : links.authorityShownTo(requester.sessionId());
    }

    /** Returns the response channel of the connect request being handled. */
    String responseChannel() {
        return responseChannel;
    }

    /** Binds a new session id to the image that sent the current connect request. */
    void bindToRequest(final long sessionId) {
        if (requester != null) {
            bind(sessionId, requester);
            versions.onConnectRequest(sessionId, requester);
            window.begin(sessionId, System.nanoTime());
        }
    }

    /** Makes room for another login, because this one was refused or has sent its first message. */
    void onLoginOver(final long sessionId) {
        workerLogins.finish(sessionId);
        otherLogins.finish(sessionId);
    }

    /** Binds a session to an image and unbinds its earlier session, which bounds the map. */
    private void bind(final long sessionId, final Image image) {
        images.values().removeIf(other -> other == image || other.isClosed());
        images.put(sessionId, image);
    }

    @Override
    public Action onFragment(
            final DirectBuffer buffer, final int offset, final int length, final Header frame) {
        if (isPaused.getAsBoolean()) {
            return Action.ABORT;
        }
        final Image image = (Image) frame.context();
        if (length < SESSION_ID + Long.BYTES || !passes(buffer, offset, length, image)) {
            return Action.CONTINUE;
        }
        if (header.wrap(buffer, offset).templateId() == SessionMessageHeaderDecoder.TEMPLATE_ID) {
            versions.onMessage(
                    buffer.getLong(offset + SESSION_ID, MessageHeaderDecoder.BYTE_ORDER),
                    image,
                    buffer,
                    offset + AeronCluster.SESSION_HEADER_LENGTH,
                    length - AeronCluster.SESSION_HEADER_LENGTH);
        }
        // A request that must wait stays in its sender's stream, where it costs the leader nothing.
        final boolean waits =
                header.wrap(buffer, offset).templateId() == SessionConnectRequestDecoder.TEMPLATE_ID
                        && window.isFull(System.nanoTime());
        return waits ? Action.ABORT : consensus.onFragment(buffer, offset, length, frame);
    }

    private LoginWindow windowOfRequest() {
        final byte[] credentials = new byte[request.encodedCredentialsLength()];
        request.getEncodedCredentials(credentials, 0, credentials.length);
        final Grant grant = access.inForce().find(SessionCredentials.keyOf(credentials));
        final boolean isWorker =
                !SessionCredentials.isCaller(credentials)
                        && (grant == null
                                ? !SessionCredentials.isOperator(credentials)
                                : grant.role() == KeyRole.WORKER);
        return isWorker ? workerLogins : otherLogins;
    }

    private boolean passes(
            final DirectBuffer buffer, final int offset, final int length, final Image image) {
        if (header.wrap(buffer, offset).templateId() == SessionConnectRequestDecoder.TEMPLATE_ID) {
            requester = image;
            if (!holdsItsTexts(
                    length,
                    header.version() >= SessionConnectRequestDecoder.clientInfoSinceVersion()
                            ? 3
                            : 2)) {
                return false;
            }
            responseChannel = request.wrapAndApplyHeader(buffer, offset, header).responseChannel();
            if (links != null
                    && !links.mayRespondAt(
                            image.sessionId(),
                            ResponseTarget.of(responseChannel, 0).address(),
                            request.responseStreamId())) {
                return false;
            }
            window = windowOfRequest();
            // A sender that has closed its stream has given up.
            return image.endOfStreamPosition() == Long.MAX_VALUE;
        }
        if (header.templateId() == ChallengeResponseDecoder.TEMPLATE_ID
                && !holdsItsTexts(length, 1)) {
            return false;
        }
        final long sessionId = buffer.getLong(offset + SESSION_ID, MessageHeaderDecoder.BYTE_ORDER);
        // If keys are not required, impersonation gains nothing. A backup's sessions must wait.
        final boolean isOwn =
                !access.inForce().isRequired() && !access.holdsLogins()
                        || images.get(sessionId) == image;
        if (header.templateId() != ChallengeResponseDecoder.TEMPLATE_ID && isOwn) {
            onLoginOver(sessionId);
        }
        if (length == RESUME_LENGTH
                && header.templateId() == SessionMessageHeaderDecoder.TEMPLATE_ID
                && header.wrap(buffer, offset + AeronCluster.SESSION_HEADER_LENGTH).templateId()
                        == ResumeSessionDecoder.TEMPLATE_ID) {
            resume(sessionId, image);
            return false; // the secret ticket must not reach the Raft log
        }
        return isOwn;
    }

    /**
     * Returns whether the variable-length fields fit in the message. Aeron allocates whatever
     * length a message claims, which could exhaust the node's memory.
     */
    private boolean holdsItsTexts(final int length, final int texts) {
        long end = MessageHeaderDecoder.ENCODED_LENGTH + header.blockLength();
        for (int i = 0; i < texts; i++) {
            if (end + Integer.BYTES > length) {
                return false;
            }
            end +=
                    Integer.BYTES
                            + Integer.toUnsignedLong(
                                    header.buffer()
                                            .getInt(
                                                    header.offset() + (int) end,
                                                    MessageHeaderDecoder.BYTE_ORDER));
        }
        return end <= length;
    }

    private void resume(final long sessionId, final Image image) {
        final ResumeSessionDecoder message =
                new ResumeSessionDecoder()
                        .wrap(
                                header.buffer(),
                                header.offset() + MessageHeaderDecoder.ENCODED_LENGTH,
                                ResumeSessionDecoder.BLOCK_LENGTH,
                                ResumeSessionDecoder.SCHEMA_VERSION);
        if (!access.holdsLogins()
                && MessageDigest.isEqual(
                        access.view().ticketHash(sessionId),
                        SessionCredentials.hash(
                                new UUID(message.ticketHigh(), message.ticketLow())))) {
            bind(sessionId, image);
        }
    }
}
