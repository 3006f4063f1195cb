package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.message.WorkerMessages.CancelRun;
import io.berth.placement.message.WorkerMessages.KeepBooking;
import io.berth.placement.message.WorkerMessages.RecallBooking;
import io.berth.placement.message.WorkerMessages.RevokeToken;
import io.berth.placement.message.WorkerMessages.SandboxCommand;
import io.berth.placement.message.WorkerMessages.StartSandbox;
import io.berth.placement.message.WorkerMessages.StopSandbox;
import io.berth.placement.state.CommandTable;
import io.berth.placement.state.DeadlineQueue;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.SandboxKind;

/** Sends commands to workers, numbered without gaps and resent until confirmed (rule 19). */
public final class WorkerCommands {
    static final int START = 1;
    static final int STOP = 2;
    static final int REVOKE = 3;
    static final int CANCEL = 4;
    static final int RECALL = 5;
    static final int KEEP = 6;

    /** An unconfirmed command is sent again after this. */
    static final long RESEND_NS = 250_000_000L;

    /** Maximum number of commands resent per log entry; the resend timer handles the rest. */
    static final int MAX_RESENT = 64;

    /** Maximum number of confirmed commands dropped in one call. */
    private static final int MAX_CONFIRMED = 1_024;

    private final PlacementCore core;
    private final PlacementState state;
    private final WorkerTable workers;
    private final CommandTable table;
    private final StartSandbox start = new StartSandbox();
    private final StopSandbox stop = new StopSandbox();
    private final RevokeToken revoke = new RevokeToken();
    private final CancelRun cancel = new CancelRun();
    private final RecallBooking recall = new RecallBooking();
    private final KeepBooking keep = new KeepBooking();

    WorkerCommands(final PlacementCore core) {
        this.core = core;
        this.state = core.state;
        this.workers = state.workers;
        this.table = state.commands;
    }

    /** Queues a command, sends it if the worker is connected, and returns its number. */
    long issue(
            final int worker,
            final int kind,
            final long sandboxId,
            final int sandboxSlot,
            final long token) {
        final long number = workers.get(worker, WorkerTable.LAST_COMMAND_ISSUED) + 1;
        final int command = table.allocate();
        assert command != NONE : "the table has room for every command";
        assert number > workers.get(worker, WorkerTable.LAST_COMMAND_CONFIRMED)
                : "a worker confirms only what was issued";
        workers.set(worker, WorkerTable.LAST_COMMAND_ISSUED, number);
        table.set(command, CommandTable.NUMBER, number);
        table.set(command, CommandTable.KIND, kind);
        table.set(command, CommandTable.SANDBOX_ID, sandboxId);
        table.set(command, CommandTable.SANDBOX_SLOT, sandboxSlot);
        table.set(command, CommandTable.TOKEN, token);
        table.set(command, CommandTable.WORKER, worker);
        table.set(command, CommandTable.SENT_AT_NS, state.nowNs());
        state.workerCommands.addLast(worker, command);
        workers.add(worker, WorkerTable.COMMANDS, 1);
        if (state.isConnected(worker)) {
            render(command);
            wakeForResend(worker);
            if (workers.isOverfull(worker)) {
                core.workerSessions.disconnect(worker, true);
            }
        }
        return number;
    }

    void confirm(final int worker, final long lastApplied) {
        if (lastApplied > workers.get(worker, WorkerTable.LAST_COMMAND_CONFIRMED)) {
            workers.set(worker, WorkerTable.LAST_COMMAND_CONFIRMED, lastApplied);
        }
        if (workers.get(worker, WorkerTable.COMMANDS) > 0) {
            dropConfirmed(worker);
        }
    }

    /** Drops a batch of confirmed commands; the next confirmation or resend drops more. */
    private void dropConfirmed(final int worker) {
        final boolean wasOverfull = workers.isOverfull(worker);
        dropSomeConfirmed(worker);
        if (wasOverfull && !workers.isOverfull(worker)) {
            state.candidates.changed(worker);
            core.scheduler.capacityFreed();
        }
    }

    private void dropSomeConfirmed(final int worker) {
        final long confirmed = workers.get(worker, WorkerTable.LAST_COMMAND_CONFIRMED);
        int command = state.workerCommands.first(worker);
        for (int i = 0; i < MAX_CONFIRMED; i++) {
            if (command == NONE || table.get(command, CommandTable.NUMBER) > confirmed) {
                return;
            }
            drop(worker, command);
            command = state.workerCommands.first(worker);
        }
    }

    /** Drops up to {@code most} commands of a dead worker and returns the number dropped. */
    int dropSome(final int worker, final int most) {
        int dropped = 0;
        while (dropped < most && !state.workerCommands.isEmpty(worker)) {
            drop(worker, state.workerCommands.first(worker));
            dropped++;
        }
        return dropped;
    }

    private void drop(final int worker, final int command) {
        state.workerCommands.remove(worker, command);
        workers.add(worker, WorkerTable.COMMANDS, -1);
        table.free(command);
    }

    /** Resends commands, starting with the oldest unconfirmed one. */
    public void resendFromFirst(final int worker) {
        resend(worker, state.nowNs());
    }

    void onResendTimer(final int worker) {
        state.fleet.unconfirmedChanged(-1);
        if (state.isConnected(worker)) {
            resend(worker, state.nowNs() - RESEND_NS);
        }
    }

    private void resend(final int worker, final long sentUntilNs) {
        dropConfirmed(worker);
        int command = state.workerCommands.first(worker);
        for (int i = 0; i < MAX_RESENT && command != NONE; i++) {
            final boolean isConfirmed =
                    table.get(command, CommandTable.NUMBER)
                            <= workers.get(worker, WorkerTable.LAST_COMMAND_CONFIRMED);
            if (!isConfirmed && table.get(command, CommandTable.SENT_AT_NS) <= sentUntilNs) {
                render(command);
                table.set(command, CommandTable.SENT_AT_NS, state.nowNs());
            }
            command = state.workerCommands.next(command);
        }
        wakeForResend(worker);
    }

    private void wakeForResend(final int worker) {
        if (workers.get(worker, WorkerTable.COMMANDS) > 0
                && !state.deadlines.isSet(DeadlineQueue.RESEND, worker)) {
            state.deadlines.set(DeadlineQueue.RESEND, worker, state.nowNs() + RESEND_NS);
            state.fleet.unconfirmedChanged(1);
        }
    }

    private void render(final int command) {
        final SandboxCommand message = message(command);
        message.commandNumber = table.get(command, CommandTable.NUMBER);
        message.sandboxId = table.get(command, CommandTable.SANDBOX_ID);
        core.workerSessions.send(message, table.get(command, CommandTable.WORKER));
    }

    private int sandboxOf(final int command) {
        return state.findSandbox(
                table.get(command, CommandTable.WORKER),
                table.get(command, CommandTable.SANDBOX_ID));
    }

    private SandboxCommand message(final int command) {
        switch (table.get(command, CommandTable.KIND)) {
            case START:
                final int sandbox = sandboxOf(command);
                // If the sandbox is gone or forbidden, a stop avoids a gap in the numbers.
                return sandbox == NONE || core.functionService.isTooWeak(sandbox)
                        ? stop
                        : startOf(sandbox);
            case REVOKE:
                revoke.sandboxSlot = table.get(command, CommandTable.SANDBOX_SLOT);
                revoke.token = table.get(command, CommandTable.TOKEN);
                return revoke;
            case CANCEL:
                cancel.sandboxSlot = table.get(command, CommandTable.SANDBOX_SLOT);
                cancel.token = table.get(command, CommandTable.TOKEN);
                return cancel;
            case RECALL:
                recall.sandboxSlot = table.get(command, CommandTable.SANDBOX_SLOT);
                recall.token = table.get(command, CommandTable.TOKEN);
                recall.turnNs = turnNs(sandboxOf(command), recall.token);
                return recall;
            case KEEP:
                keep.sandboxSlot = table.get(command, CommandTable.SANDBOX_SLOT);
                keep.token = table.get(command, CommandTable.TOKEN);
                return keep;
            default:
                return stop;
        }
    }

    /** A negative turn tells the worker not to wait for a first run, because none is on its way. */
    private long turnNs(final int sandbox, final long token) {
        final int booking = sandbox == NONE ? NONE : state.slots.holderOf(sandbox, token);
        return booking != NONE && state.invocations.isUncalled(booking)
                ? -1
                : core.recalls.turnNs(sandbox);
    }

    private StartSandbox startOf(final int sandbox) {
        final FunctionTable functions = state.functions;
        final int function = state.sandboxes.get(sandbox, SandboxTable.FUNCTION);
        start.functionId = state.functionId(function);
        start.parentId =
                functions.isPartition(function)
                        ? state.functionId(state.partitions.parentOf(function))
                        : 0;
        start.functionVersion = state.sandboxes.get(sandbox, SandboxTable.FUNCTION_VERSION);
        start.timeoutNs = state.sandboxes.get(sandbox, SandboxTable.TIMEOUT_NS);
        start.startUpNs = functions.get(function, FunctionTable.EXPECTED_START_UP_NS);
        start.memoryMb = state.sandboxes.get(sandbox, SandboxTable.MEMORY_MB);
        start.sandboxSlots = state.sandboxes.isShared(sandbox) ? functions.perSandbox(function) : 1;
        start.kind = SandboxKind.get((short) functions.get(function, FunctionTable.KIND));
        start.startTimeoutNs = state.settings.startTimeoutNs();
        start.isProvisioned = core.provisioned.isHeld(sandbox) || core.servers.isProbe(sandbox);
        start.functionName = functions.get(function, FunctionTable.NAME);
        start.code =
                state.seats.isSeat(sandbox)
                        ? core.servers.codeOf(sandbox)
                        : functions.get(function, FunctionTable.CODE);
        start.tenant =
                state.tenants.get(functions.get(function, FunctionTable.TENANT), TenantTable.NAME);
        if (start.kind == SandboxKind.PROCESS) { // code is stored by tenant
            start.code = start.tenant + "/" + start.code;
        }
        return start;
    }
}
