package io.berth.placement;

import static io.berth.placement.state.PlacementState.CELL;
import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.RecordTable.NO_SESSION;

import io.berth.migration.LevelRule;
import io.berth.placement.message.ClientMessages.ClientUnknown;
import io.berth.placement.message.ClientMessages.ClientWelcome;
import io.berth.placement.message.ClientMessages.HelloRejected;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RequestSlotTable;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.InvokeFlags;

/**
 * Manages client IDs. A Hello creates or resumes an ID, which outlives its session by a grace
 * period and is freed once the client has no open invocations.
 */
public final class ClientSessions {
    private static final int STAYS = 0;
    private static final int GRACE_OVER = 1;
    private static final int SAID_GOODBYE = 2;

    /** Number of request slots that one sweep step examines. */
    private static final int SWEEP_SLOTS = 64;

    private final PlacementCore core;
    private final PlacementState state;
    private final ClientTable clients;
    private final ClientWelcome welcome = new ClientWelcome();
    private final HelloRejected helloRejected = new HelloRejected();
    private final ClientUnknown unknown = new ClientUnknown();

    ClientSessions(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.clients = state.clients;
    }

    // ---- Hello

    public void helloNew(
            final long sessionId,
            final long principalHash,
            final long nonceHigh,
            final long nonceLow,
            final int slotsWanted) {
        final int known =
                (int) state.clientsByNonce.get(PlacementState.nonceKey(nonceHigh, nonceLow));
        if (known != NONE) {
            repeatHello(known, sessionId, principalHash, nonceHigh, nonceLow);
            return;
        }
        final int slots = granted(slotsWanted);
        if (clients.isFull()) {
            reject(
                    sessionId,
                    nonceHigh,
                    nonceLow,
                    Limits.RETRY_TABLE_NS,
                    RejectReason.TOO_MANY_CLIENTS);
            return;
        }
        final int base = state.slotBlocks.take(slots);
        if (base == NONE) {
            reject(
                    sessionId,
                    nonceHigh,
                    nonceLow,
                    Limits.RETRY_TABLE_NS,
                    RejectReason.TOO_MANY_CLIENTS);
            return;
        }
        final int client = clients.allocate();
        clients.set(client, ClientTable.PRINCIPAL_HASH, principalHash);
        clients.set(client, ClientTable.NONCE_HIGH, nonceHigh);
        clients.set(client, ClientTable.NONCE_LOW, nonceLow);
        clients.set(client, ClientTable.SLOT_BASE, base);
        clients.set(client, ClientTable.SLOT_COUNT, slots);
        state.requestSlots.openBlock(base, slots);
        state.clientsByNonce.put(PlacementState.nonceKey(nonceHigh, nonceLow), client);
        bind(client, sessionId);
        welcome(client, nonceHigh, nonceLow);
    }

    private static int granted(final int wanted) {
        if (wanted < 1) {
            return 1;
        }
        return wanted < Limits.MAX_SLOTS_PER_CLIENT ? wanted : Limits.MAX_SLOTS_PER_CLIENT;
    }

    private void repeatHello(
            final int client,
            final long sessionId,
            final long principalHash,
            final long nonceHigh,
            final long nonceLow) {
        final boolean isSame =
                clients.get(client, ClientTable.NONCE_HIGH) == nonceHigh
                        && clients.get(client, ClientTable.NONCE_LOW) == nonceLow
                        && clients.get(client, ClientTable.PRINCIPAL_HASH) == principalHash
                        && clients.get(client, ClientTable.LEAVING) != SAID_GOODBYE;
        if (isSame) {
            bind(client, sessionId);
            welcome(client, nonceHigh, nonceLow);
        } else {
            reject(sessionId, nonceHigh, nonceLow, 0, RejectReason.BAD_SECRET);
        }
    }

    public void helloAgain(
            final long sessionId,
            final long principalHash,
            final long nonceHigh,
            final long nonceLow,
            final long clientId,
            final long secretHigh,
            final long secretLow) {
        final int client = state.findClient(clientId);
        if (client == NONE || clients.get(client, ClientTable.LEAVING) == SAID_GOODBYE) {
            tellUnknown(sessionId, clientId);
        } else if (clients.get(client, ClientTable.PRINCIPAL_HASH) != principalHash
                || secretHigh != secretHigh(client)
                || secretLow != secretLow(client)) {
            reject(sessionId, nonceHigh, nonceLow, 0, RejectReason.BAD_SECRET);
        } else {
            bind(client, sessionId);
            welcome(client, nonceHigh, nonceLow);
        }
    }

    private void bind(final int client, final long sessionId) {
        final long before = clients.get(client, ClientTable.SESSION_ID);
        if (before != sessionId) {
            core.workerSessions.takeSession(sessionId);
            if (before != NO_SESSION) {
                state.peers.remove(before);
                core.output.closeSession(before);
            }
            clients.set(client, ClientTable.SESSION_ID, sessionId);
            state.peers.put(sessionId, peer(client));
        }
        clients.set(client, ClientTable.LEAVING, STAYS);
        endSweep(client);
        cancelTimer(client);
    }

    private static long peer(final int client) {
        return ((long) client << 1) | PlacementState.CLIENT;
    }

    private void welcome(final int client, final long nonceHigh, final long nonceLow) {
        welcome.sessionId = clients.get(client, ClientTable.SESSION_ID);
        welcome.nonceHigh = nonceHigh;
        welcome.nonceLow = nonceLow;
        welcome.clientId = state.clientId(client);
        welcome.secretHigh = secretHigh(client);
        welcome.secretLow = secretLow(client);
        welcome.clientGraceNs = state.settings.clientGraceNs();
        welcome.cellEpoch = state.cellEpoch();
        welcome.slotsGranted = clients.get(client, ClientTable.SLOT_COUNT);
        welcome.featureLevel =
                state.level.has(LevelRule.RECORDED_LEVEL)
                        ? state.level.inForce()
                        : state.settings.featureLevel();
        core.output.send(welcome);
    }

    private long secretHigh(final int client) {
        return secret(client, 1);
    }

    private long secretLow(final int client) {
        return secret(client, 2);
    }

    /** Derives one half of the client's secret from its ID, its nonce and the replicated key. */
    private long secret(final int client, final int half) {
        return SipHash24.hash(
                state.settings.secretKeyLow(),
                state.settings.secretKeyHigh(),
                state.clientId(client) ^ ((long) half << 63),
                clients.get(client, ClientTable.NONCE_HIGH),
                clients.get(client, ClientTable.NONCE_LOW));
    }

    /** Rejects the Hello of a client or worker. */
    void reject(
            final long sessionId,
            final long nonceHigh,
            final long nonceLow,
            final long retryAfterNs,
            final RejectReason reason) {
        helloRejected.sessionId = sessionId;
        helloRejected.nonceHigh = nonceHigh;
        helloRejected.nonceLow = nonceLow;
        helloRejected.retryAfterNs = retryAfterNs;
        helloRejected.reason = reason;
        core.output.send(helloRejected);
    }

    private void tellUnknown(final long sessionId, final long clientId) {
        unknown.sessionId = sessionId;
        unknown.clientId = clientId;
        unknown.reason = RejectReason.UNKNOWN_CLIENT;
        core.output.send(unknown);
    }

    /** Returns the client if this is its current session, else -1. Notifies an unknown client. */
    public int current(final long sessionId, final long clientId) {
        if (core.epochs.isClosed()) {
            state.countIgnored();
            return NONE;
        }
        final int client = state.findClient(clientId);
        if (client == NONE || clients.get(client, ClientTable.LEAVING) == SAID_GOODBYE) {
            tellUnknown(sessionId, clientId);
            return NONE;
        }
        if (clients.get(client, ClientTable.SESSION_ID) != sessionId) {
            state.countIgnored();
            return NONE;
        }
        return client;
    }

    // ---- session loss, grace period and ID expiry

    /** Starts the grace period after the client's session closed or was reused by another peer. */
    void sessionLost(final int client) {
        clients.set(client, ClientTable.SESSION_ID, NO_SESSION);
        state.deadlines.set(
                DeadlineQueue.CLIENT, client, state.nowNs() + state.settings.clientGraceNs());
    }

    void onGraceOver(final int client) {
        if (core.silence.clientsUntilNs() > state.nowNs()) {
            state.deadlines.set(DeadlineQueue.CLIENT, client, core.silence.clientsUntilNs());
        } else {
            leave(client, GRACE_OVER);
        }
    }

    public void goodbye(final int client) {
        state.peers.remove(clients.get(client, ClientTable.SESSION_ID));
        clients.set(client, ClientTable.SESSION_ID, NO_SESSION);
        leave(client, SAID_GOODBYE);
    }

    public void expel(final long sessionId) {
        final long peer = state.peers.get(sessionId);
        if (peer != NONE && (peer & 1) == PlacementState.CLIENT) {
            goodbye((int) (peer >> 1));
        }
    }

    /** Drops a client whose ID belongs to a previous cluster epoch, without notice (rule 2). */
    void letGo(final int client) {
        if (clients.get(client, ClientTable.LEAVING) == SAID_GOODBYE) {
            return;
        }
        if (clients.get(client, ClientTable.SESSION_ID) != NO_SESSION) {
            state.peers.remove(clients.get(client, ClientTable.SESSION_ID));
            clients.set(client, ClientTable.SESSION_ID, NO_SESSION);
        }
        cancelTimer(client);
        leave(client, SAID_GOODBYE);
    }

    private void leave(final int client, final int how) {
        clients.set(client, ClientTable.LEAVING, how);
        if (clients.get(client, ClientTable.SWEEPING) == 0) {
            clients.set(client, ClientTable.SWEEPING, 1);
            clients.set(client, ClientTable.SWEEP_CURSOR, 0);
            state.clientSweeps.addLast(CELL, client);
        }
    }

    /** Cancels or releases a leaving client's open invocations, a bounded number per step. */
    void sweepStep(final int client) {
        final RequestSlotTable slots = state.requestSlots;
        final int count = clients.get(client, ClientTable.SLOT_COUNT);
        int cursor = clients.get(client, ClientTable.SWEEP_CURSOR);
        for (int i = 0; i < SWEEP_SLOTS && cursor < count && core.steps.areLeft(); i++, cursor++) {
            final int slot = clients.get(client, ClientTable.SLOT_BASE) + cursor;
            if (slots.get(slot, RequestSlotTable.STATE) == RequestSlotTable.OPEN) {
                giveUp(client, slots.get(slot, RequestSlotTable.INVOCATION));
            }
        }
        clients.set(client, ClientTable.SWEEP_CURSOR, cursor);
        if (cursor == count) {
            endSweep(client);
            expireIfDone(client);
        }
    }

    private void giveUp(final int client, final int invocation) {
        final InvocationTable table = state.invocations;
        if (clients.get(client, ClientTable.LEAVING) == GRACE_OVER
                && (table.get(invocation, InvocationTable.FLAGS) & InvokeFlags.OUTLIVES_CLIENT) != 0
                && table.get(invocation, InvocationTable.STATE) == InvocationState.PLACED.value()) {
            core.invocations.release(invocation);
        } else {
            core.invocations.cancel(invocation);
        }
    }

    private void endSweep(final int client) {
        if (clients.get(client, ClientTable.SWEEPING) == 1) {
            clients.set(client, ClientTable.SWEEPING, 0);
            state.clientSweeps.remove(CELL, client);
        }
    }

    /** Frees a client that has left and has no open invocations (rule 17). */
    void expireIfDone(final int client) {
        if (clients.get(client, ClientTable.LEAVING) == STAYS
                || clients.get(client, ClientTable.SWEEPING) == 1
                || clients.get(client, ClientTable.OPEN) > 0) {
            return;
        }
        state.clientsByNonce.remove(
                PlacementState.nonceKey(
                        clients.get(client, ClientTable.NONCE_HIGH),
                        clients.get(client, ClientTable.NONCE_LOW)));
        state.requestSlots.closeBlock(
                clients.get(client, ClientTable.SLOT_BASE),
                clients.get(client, ClientTable.SLOT_COUNT));
        state.slotBlocks.giveBack(
                clients.get(client, ClientTable.SLOT_BASE),
                clients.get(client, ClientTable.SLOT_COUNT));
        clients.free(client);
    }

    private void cancelTimer(final int client) {
        state.deadlines.cancel(DeadlineQueue.CLIENT, client);
    }
}
