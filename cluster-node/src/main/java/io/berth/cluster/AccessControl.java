package io.berth.cluster;

import io.berth.migration.LevelRule;
import io.berth.placement.StateMachine;
import io.berth.placement.message.ClientRequests.Expel;
import io.berth.placement.message.EgressMessage;
import io.berth.placement.snapshot.SnapshotSource;
import io.berth.schemas.protocol.ChangeKeysDecoder;
import io.berth.schemas.protocol.KeyChange;
import io.berth.schemas.protocol.KeyPageDecoder;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.KeysChangedEncoder;
import io.berth.schemas.protocol.ListKeysDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.OnBehalfOfDecoder;
import io.berth.schemas.protocol.PeerVersionDecoder;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import io.berth.wire.KeyPages;
import io.berth.wire.StructureCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Passes a message to the state machine only if its session is authorised to send it, and keeps the
 * list of keys. Decisions depend only on the Raft log. Runs on the service's thread.
 */
final class AccessControl {
    private final AccessView view;
    private final StateMachine heart;
    private final EgressPublisher publisher;
    private final Permissions permissions;
    private final AgreedKeys agreed;
    private final Long2ObjectHashMap<SessionRights> sessions = new Long2ObjectHashMap<>();
    private final StructureCheck structure = StructureCheck.protocol();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final AuditRecorder audit;
    private long notAllowed;

    AccessControl(
            final AccessView view,
            final StateMachine heart,
            final EgressPublisher publisher,
            final PlacementCertifier certifier) {
        this.view = view;
        this.heart = heart;
        this.publisher = publisher;
        permissions = new Permissions(heart);
        agreed = new AgreedKeys(view, heart, publisher);
        certifier.prefer(agreed);
        publisher.beforeAnswer(this::hideOthers);
        audit = new AuditRecorder(view.audit());
        publisher.onEveryNode(audit::onResponse);
    }

    /** Registers a new session. If the peer is a node, its key is added to the list of keys. */
    void onSessionOpen(final long sessionId, final byte[] principal) {
        final Principal login = Principal.decode(principal);
        if (login != null && login.nodeId() != Principal.NO_NODE && knowsKeys()) {
            putInForce(view.list().enrol(login.nodeId(), login.key()));
            agreed.tellAll();
        }
        take(sessionId, principal);
    }

    /** Computes an open session's rights. At start-up, load the snapshot's keys first. */
    void take(final long sessionId, final byte[] principal) {
        final SessionRights rights = SessionRights.of(principal, view.list());
        sessions.put(sessionId, rights);
        if (rights.key() != null) {
            view.onSessionOpen(sessionId, Principal.decode(principal).ticketHash());
        }
        if (rights.isWorker()) {
            agreed.onSessionOpen(sessionId, rights.grant());
        }
    }

    void onSessionClose(final long sessionId) {
        sessions.remove(sessionId);
        view.onSessionClose(sessionId);
        agreed.onSessionClose(sessionId);
        audit.onSessionClose(sessionId);
    }

    /** Returns a session's rights. An unknown session is treated as having no key. */
    SessionRights rightsOf(final long sessionId) {
        final SessionRights rights = sessions.get(sessionId);
        return rights == null ? SessionRights.of(new byte[0], view.list()) : rights;
    }

    /**
     * Returns whether the caller should apply the message. If not, the message was denied or
     * handled here, and the state machine has already counted its log entry.
     */
    boolean passes(
            final long timestampNs,
            final long sessionId,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        audit.onNextMessage();
        if (length < MessageHeaderDecoder.ENCODED_LENGTH || !knowsKeys()) {
            return true;
        }
        final int templateId = header.wrap(buffer, offset).templateId();
        final SessionRights rights = rightsOf(sessionId);
        if (Changes.isChange(templateId) && keepsAudit()) {
            audit.onAttempt(timestampNs, sessionId, rights, buffer, offset, length);
        }
        if (rights.isShut()) {
            // The session opened as its key was revoked, or the leader changed before closing it.
            publisher.closeSession(sessionId);
        } else if (is(OnBehalfOfDecoder.TEMPLATE_ID, length) && keepsAudit()) {
            if (sessions.containsKey(sessionId)) {
                audit.onBehalfOf(
                        sessionId,
                        new OnBehalfOfDecoder().wrapAndApplyHeader(buffer, offset, header));
            }
        } else if (!rights.mayDoEverything()
                && !permissions.wrap(buffer, offset, length).allows(rights.grant())) {
            refuse(sessionId);
        } else if (is(ListKeysDecoder.TEMPLATE_ID, length)) {
            list(sessionId, new ListKeysDecoder().wrapAndApplyHeader(buffer, offset, header));
        } else if (is(ChangeKeysDecoder.TEMPLATE_ID, length)) {
            final AccessList changed =
                    change(
                            sessionId,
                            new ChangeKeysDecoder().wrapAndApplyHeader(buffer, offset, header));
            heart.commands().receive(timestampNs, new Expel(putInForce(changed)));
            return false;
        } else {
            if (templateId == PeerVersionDecoder.TEMPLATE_ID) {
                agreed.tell(sessionId);
            }
            return true;
        }
        heart.commands().nodeMessage(timestampNs, sessionId, templateId);
        return false;
    }

    private boolean knowsKeys() {
        return LevelRule.KEYS.appliesAt(heart.featureLevel());
    }

    private boolean keepsAudit() {
        return LevelRule.AUDIT_LOG.appliesAt(heart.featureLevel());
    }

    private boolean is(final int templateId, final int length) {
        return header.templateId() == templateId
                && structure.check(header.buffer(), header.offset(), length) == StructureCheck.OK;
    }

    /** Returns how many messages were denied by a key's role or tenants since the node started. */
    long notAllowed() {
        return notAllowed;
    }

    private void refuse(final long sessionId) {
        notAllowed++;
        final EgressMessage refusal = permissions.refusal();
        if (refusal != null) {
            refusal.sessionId = sessionId;
            publisher.send(refusal);
        }
    }

    /** Returns whether the session may see this tenant's calls. */
    boolean sees(final long sessionId, final String tenant) {
        final SessionRights rights = rightsOf(sessionId);
        return rights.mayDoEverything() || !rights.isShut() && rights.grant().covers(tenant);
    }

    private void hideOthers(final EgressMessage answer) {
        final SessionRights rights = rightsOf(answer.sessionId);
        if (!rights.mayDoEverything()) {
            Permissions.hideOthers(rights.isShut() ? null : rights.grant(), answer);
        }
    }

    private void list(final long sessionId, final ListKeysDecoder question) {
        final long withoutKey =
                sessions.values().stream().filter(rights -> rights.grant() == null).count();
        publisher.answer(
                sessionId,
                buffer ->
                        KeyPages.write(view.list(), question.cursor(), buffer)
                                .correlationId(question.correlationId())
                                .sessionsWithoutKey(withoutKey)
                                .limit());
    }

    private AccessList change(final long sessionId, final ChangeKeysDecoder message) {
        try {
            final KeyOrder order = KeyOrder.read(message);
            final AccessList changed =
                    removesNode(sessionId, order)
                            ? view.list().forgetNode(order.name())
                            : order.applyTo(view.list());
            if (changed.isRequired() != view.list().isRequired()
                    || !changed.grants().equals(view.list().grants())) {
                audit.onMade(0);
            }
            answer(sessionId, message.correlationId(), "");
            return changed;
        } catch (final IllegalArgumentException refused) {
            answer(sessionId, message.correlationId(), refused.getMessage());
            return view.list();
        }
    }

    /** Returns whether a node is deleting a removed member's key, so that its host can rejoin. */
    private boolean removesNode(final long sessionId, final KeyOrder order) {
        final Grant sender = rightsOf(sessionId).grant();
        return LevelRule.NODE_REMOVAL.appliesAt(heart.featureLevel())
                && sender != null
                && sender.role() == KeyRole.NODE
                && order.change() == KeyChange.WITHDRAW
                && order.name().indexOf('#') >= 0;
    }

    private void answer(final long sessionId, final long correlationId, final String problem) {
        publisher.acknowledge(
                sessionId,
                buffer ->
                        new KeysChangedEncoder()
                                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                                .correlationId(correlationId)
                                .problem(problem)
                                .limit());
    }

    /**
     * Activates a key list and closes the sessions whose rights change. Returns, sorted, the closed
     * sessions whose peers cannot reconnect with their previous rights.
     */
    private List<Long> putInForce(final AccessList list) {
        view.list(list);
        final List<Long> expelled = new ArrayList<>();
        for (final long sessionId : new TreeSet<>(sessions.keySet())) {
            final SessionRights before = sessions.get(sessionId);
            final SessionRights now = SessionRights.of(before.principal(), list);
            sessions.put(sessionId, now);
            if (now.isShut() || now.hash() != before.hash()) {
                publisher.closeSession(sessionId);
                if (!now.isShut()
                        || now.grant() != null && list.current(now.grant().name()) == null) {
                    expelled.add(sessionId);
                }
            }
        }
        return expelled;
    }

    /** Writes the keys and the audit log to a snapshot, before the state machine's records. */
    SnapshotSource copy() {
        final AccessList list = view.list();
        final SnapshotSource keys =
                sink -> {
                    if (!list.grants().isEmpty()) {
                        KeyPages.of(list)
                                .forEach(
                                        page ->
                                                sink.onRecord(
                                                        new UnsafeBuffer(page), 0, page.length));
                    }
                };
        return keys.andThen(audit.copy());
    }

    /** Loads a snapshot record of keys or of the audit log. Returns false for other records. */
    boolean load(final DirectBuffer buffer, final int offset, final int length) {
        header.wrap(buffer, offset);
        if (length < MessageHeaderDecoder.ENCODED_LENGTH
                || !is(KeyPageDecoder.TEMPLATE_ID, length)) {
            return AuditRecords.read(buffer, offset, length, audit);
        }
        view.list(KeyPages.append(view.list(), KeyPages.decoder(buffer, offset)));
        return true;
    }
}
