package io.berth.simulation;

import io.berth.simulation.check.Step;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SandboxRun;
import io.berth.simulation.view.HeldSlot;
import io.berth.simulation.view.StateView;
import io.berth.worker.protocol.RegistrationState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks the guarantees that span restores from backup (rule 2): no ID is issued before the epoch
 * is raised, no ID recurs, and no placement from the lost entries starts on a worker of the
 * restored cluster. Remembers all placements, and trusts the state only about which slots are held.
 */
final class RestoreChecker {
    private static final int EPOCH_SHIFT = 56;

    private final World world;

    /** Tokens that were placed before the latest restore. */
    private final Set<Long> formerTokens;

    /** The invocation ID for each token placed since the latest restore. */
    private final Map<Long, Long> tokens = new HashMap<>();

    /** Worker incarnations that were admitted since the latest restore. */
    private final Set<Long> welcomed = new HashSet<>();

    /** Workers that stalled since the latest restore, so their runs may have exceeded timeouts. */
    private final Set<SimulatedWorker> frozen = new HashSet<>();

    private final int epoch;
    private boolean raised;

    /** Creates a checker that allows IDs to be issued only in {@code epoch}. */
    RestoreChecker(final World world, final int epoch, final Set<Long> formerTokens) {
        this.world = world;
        this.epoch = epoch;
        this.formerTokens = formerTokens;
    }

    /** Returns all tokens placed before and after the latest restore. */
    Set<Long> allTokens() {
        final Set<Long> all = new HashSet<>(formerTokens);
        all.addAll(tokens.keySet());
        return all;
    }

    void onStep(final Step step) {
        world.workers.stream().filter(SimulatedWorker::isStalled).forEach(frozen::add);
        for (final Call output : step.outputs()) {
            onOutput(step, output);
        }
    }

    private void onOutput(final Step step, final Call output) {
        switch (output.name()) {
            case "cellEpochReply" ->
                    raised |=
                            step.is("raiseCellEpoch")
                                    && Step.reasonOf(output).equals("NONE")
                                    && world.heart.cellEpoch() == epoch;
            case "placed" -> onPlaced(output);
            case "clientWelcome" -> checkIssued(output, "clientId");
            case "workerWelcome" -> onWorkerWelcome(step, output);
            case "functionResolved" -> {
                if (output.number("functionId") != 0) {
                    checkIssued(output, "functionId");
                }
            }
            case "startSandbox", "stopSandbox" -> checkIssued(output, "sandboxId");
            case "revokeToken", "cancelRun" -> checkIssued(output, "token");
            default -> {}
        }
    }

    private void checkIssued(final Call output, final String id) {
        if (!raised) {
            throw new CheckFailure(
                    "a message was sent before the cluster epoch was raised: " + output);
        }
        if (output.number(id) >>> EPOCH_SHIFT != epoch) {
            throw new CheckFailure("an ID is not from cluster epoch " + epoch + ": " + output);
        }
    }

    private void onPlaced(final Call placed) {
        checkIssued(placed, "token");
        checkIssued(placed, "invocationId");
        final long token = placed.number("token");
        final Long before = tokens.put(token, placed.number("invocationId"));
        final boolean isAnothers = before != null && before != placed.number("invocationId");
        if (isAnothers || formerTokens.contains(token)) {
            throw new CheckFailure("a token was issued twice: " + placed);
        }
    }

    /** Checks that no run from before the restore remains once a worker is admitted. */
    private void onWorkerWelcome(final Step step, final Call welcome) {
        checkIssued(welcome, "workerId");
        welcomed.add(step.command().number("incarnation"));
        for (final SimulatedWorker worker : world.workers) {
            if (!worker.isRunning() || worker.isRetired() || frozen.contains(worker)) {
                continue;
            }
            for (final SandboxRun run : worker.sandboxes().runs()) {
                // Half of each limit is set aside for standing runs.
                if (!tokens.containsKey(run.token) && !run.isStanding) {
                    throw new CheckFailure(
                            worker.name()
                                    + " still runs token "
                                    + run.token
                                    + " from before the restore, although workers are"
                                    + " admitted again");
                }
            }
        }
    }

    /** Checks that a run matches a held slot or, on a worker not yet readmitted, an old token. */
    void onBegin(final SimulatedWorker worker, final SandboxRun run, final StateView state) {
        final long incarnation = worker.protocol().incarnation();
        if (!welcomed.contains(incarnation)) {
            if (!formerTokens.contains(run.token)
                    || worker.protocol().state() == RegistrationState.CLEARING) {
                throw new CheckFailure(
                        worker.name()
                                + " dates from before the restore but begins token "
                                + run.token);
            }
            return;
        }
        final HeldSlot slot = state.held().get(run.token);
        final boolean right =
                slot != null
                        && slot.sandboxId() == run.sandboxId
                        && slot.sandboxSlot() == run.slot
                        && slot.incarnation() == incarnation
                        && slot.functionId() == run.functionId;
        if (!right) {
            throw new CheckFailure(
                    worker.name() + " begins token " + run.token + " that holds " + slot);
        }
    }
}
