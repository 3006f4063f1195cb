package io.berth.bench;

import io.berth.placement.PlacementOutput;
import io.berth.placement.message.ClientMessages.ClientWelcome;
import io.berth.placement.message.ClientMessages.Placed;
import io.berth.placement.message.ClientMessages.Rejected;
import io.berth.placement.message.EgressMessage;
import io.berth.placement.message.OperatorMessages.AdminResult;
import io.berth.placement.message.OperatorMessages.Status;
import io.berth.placement.message.OperatorMessages.StatusReply;
import io.berth.placement.message.WorkerMessages.RevokeToken;
import io.berth.placement.message.WorkerMessages.SandboxCommand;
import io.berth.placement.message.WorkerMessages.StartSandbox;
import io.berth.placement.message.WorkerMessages.StopSandbox;
import io.berth.placement.message.WorkerMessages.WorkerWelcome;
import io.berth.placement.state.ClusterIds;
import io.berth.schemas.protocol.RejectReason;

/** Collects the state machine's output for the simulated clients and workers of a {@link Fleet}. */
final class FleetOutput implements PlacementOutput {
    private static final long NEVER = Long.MAX_VALUE;

    /** The placements, starts, stops and revocations that no worker has responded to yet. */
    final CommandRing placements = new CommandRing();

    final CommandRing starts = new CommandRing();
    final CommandRing stops = new CommandRing();
    final CommandRing revokes = new CommandRing();

    /** The number of the last command to each worker, which its next message acknowledges. */
    final long[] lastCommands;

    final long[] workerIds;
    private final int[] workerOfIndex;
    final long[] registrationEpochs;
    final long[] clientIds;
    long nowNs;
    long timerDueNs = NEVER;
    long timerId;
    long adminId;
    RejectReason adminReason;
    Status status;
    long rejections;
    RejectReason lastRejection = RejectReason.NONE;
    private long consumed;

    FleetOutput(final int workers, final int clients) {
        lastCommands = new long[workers];
        workerIds = new long[workers];
        workerOfIndex = new int[workers];
        registrationEpochs = new long[workers];
        clientIds = new long[clients];
    }

    /** Copies another output, which must have no pending commands. */
    FleetOutput(final FleetOutput other) {
        if (!other.isAllAnswered()) {
            throw new IllegalStateException("cannot copy a fleet with pending commands");
        }
        lastCommands = other.lastCommands.clone();
        workerIds = other.workerIds.clone();
        workerOfIndex = other.workerOfIndex.clone();
        registrationEpochs = other.registrationEpochs.clone();
        clientIds = other.clientIds.clone();
        nowNs = other.nowNs;
        timerDueNs = other.timerDueNs;
        timerId = other.timerId;
    }

    /** Returns a checksum of all output so far, to prevent dead code elimination. */
    long consumed() {
        return consumed;
    }

    boolean isAllAnswered() {
        return placements.isEmpty() && starts.isEmpty() && stops.isEmpty() && revokes.isEmpty();
    }

    @Override
    public void scheduleTimer(final long newTimerId, final long delayNs) {
        timerId = newTimerId;
        timerDueNs = nowNs + delayNs;
    }

    @Override
    public void closeSession(final long sessionId) {
        consumed += sessionId;
    }

    @Override
    public void digestMarked(
            final long entries, final long rollingDigest, final long structuralDigest) {
        consumed += structuralDigest;
    }

    @Override
    public void send(final EgressMessage message) {
        consumed += message.sessionId;
        if (message instanceof Placed placed) {
            final int function = ClusterIds.index(placed.functionId);
            placements.add(workerOf(placed.workerId), placed.sandboxId, placed.token, function);
        } else if (message instanceof SandboxCommand command) {
            onCommand(command);
        } else if (message instanceof Rejected rejected) {
            rejections++;
            lastRejection = rejected.reason;
        } else if (message instanceof ClientWelcome welcome) {
            clientIds[Fleet.peerOf(welcome.sessionId)] = welcome.clientId;
        } else if (message instanceof WorkerWelcome welcome) {
            final int worker = Fleet.peerOf(welcome.sessionId);
            workerOfIndex[ClusterIds.index(welcome.workerId)] = worker;
            workerIds[worker] = welcome.workerId;
            registrationEpochs[worker] = welcome.registrationEpoch;
            lastCommands[worker] = welcome.lastCommandIssued;
        } else if (message instanceof AdminResult result) {
            adminId = result.id;
            adminReason = result.reason;
        } else if (message instanceof StatusReply reply) {
            status = reply.status;
        }
    }

    /** Queues a command for its worker, ignoring duplicates. */
    private void onCommand(final SandboxCommand command) {
        final int worker = workerOf(command.workerId);
        if (command.commandNumber <= lastCommands[worker]) {
            return;
        }
        lastCommands[worker] = command.commandNumber;
        if (command instanceof StartSandbox start) {
            starts.add(worker, start.sandboxId, 0, ClusterIds.index(start.functionId));
        } else if (command instanceof StopSandbox stop) {
            stops.add(worker, stop.sandboxId, 0, 0);
        } else if (command instanceof RevokeToken revoke) {
            revokes.add(worker, revoke.sandboxId, revoke.token, 0);
        }
    }

    private int workerOf(final long workerId) {
        return workerOfIndex[ClusterIds.index(workerId)];
    }
}
