package io.berth.placement.state;

import static io.berth.placement.state.PlacementState.CELL;
import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.StateInvariants.equal;
import static io.berth.placement.state.StateInvariants.holds;

import io.berth.schemas.protocol.WorkerState;

/** Part of {@link StateInvariants}: provisioned sandboxes, eviction order and histograms. */
final class KeepInvariants {
    private final PlacementState state;
    private final SandboxTable sandboxes;
    private final FunctionTable functions;
    private final WorkerTable workers;

    KeepInvariants(final PlacementState state) {
        this.state = state;
        sandboxes = state.sandboxes;
        functions = state.functions;
        workers = state.workers;
    }

    void check() {
        checkKept();
        checkProvisionLists();
        checkIdleOrder();
        checkHistograms();
    }

    private void checkKept() {
        final int[] kept = new int[functions.highWater()];
        final int[] starting = new int[functions.highWater()];
        for (int s = 0; s < sandboxes.highWater(); s++) {
            if (!sandboxes.isLive(s) || isFormer(s)) {
                continue;
            }
            final int f = sandboxes.get(s, SandboxTable.FUNCTION);
            kept[f] += sandboxes.get(s, SandboxTable.KEPT) == 0 ? 0 : 1;
            starting[f] += sandboxes.get(s, SandboxTable.KEPT) == 2 ? 1 : 0;
            if (workers.get(sandboxes.get(s, SandboxTable.WORKER), WorkerTable.SWEEP) == 0) {
                equal(
                        "what the sandbox counts as provisioned",
                        sandboxes,
                        s,
                        SandboxTable.KEPT,
                        counts(s));
            }
        }
        for (int f = 0; f < functions.highWater(); f++) {
            if (functions.isLive(f) && functions.get(f, FunctionTable.DELETED) == 0) {
                equal("kept of function", functions, f, FunctionTable.KEPT, kept[f]);
                equal(
                        "kept and starting of function",
                        functions,
                        f,
                        FunctionTable.KEPT_STARTING,
                        starting[f]);
            }
        }
    }

    private boolean isFormer(final int sandbox) {
        final int f = sandboxes.get(sandbox, SandboxTable.FUNCTION);
        return functions.get(f, FunctionTable.DELETED) == 1
                || functions.get(f, FunctionTable.VERSION)
                        != sandboxes.get(sandbox, SandboxTable.FUNCTION_VERSION);
    }

    private int counts(final int sandbox) {
        final int worker = sandboxes.get(sandbox, SandboxTable.WORKER);
        final long labels =
                functions.get(sandboxes.get(sandbox, SandboxTable.FUNCTION), FunctionTable.LABELS);
        final boolean isThere =
                workers.get(worker, WorkerTable.DRAINING) == 0
                        && workers.get(worker, WorkerTable.STATE) != WorkerState.DRAINING.value()
                        && workers.get(worker, WorkerTable.STATE) != WorkerState.DEAD.value()
                        && (workers.get(worker, WorkerTable.LABELS) & labels) == labels;
        final int current = sandboxes.get(sandbox, SandboxTable.STATE);
        if (!isThere || sandboxes.get(sandbox, SandboxTable.RETIRING) == 1) {
            return 0;
        }
        if (current == SandboxTable.STARTING) {
            return 2;
        }
        return current == SandboxTable.IDLE || current == SandboxTable.BUSY ? 1 : 0;
    }

    private void checkProvisionLists() {
        int listed = 0;
        for (int f = state.provisionWork.first(CELL); f != NONE; f = state.provisionWork.next(f)) {
            holds(
                    functions.isLive(f) && functions.get(f, FunctionTable.IN_PROVISION) == 1,
                    "to be provisioned",
                    f);
            listed++;
        }
        int waiters = 0;
        for (int f = state.provisionWaiters.first(CELL);
                f != NONE;
                f = state.provisionWaiters.next(f)) {
            holds(
                    functions.isLive(f) && functions.get(f, FunctionTable.IN_PROVISION) == 2,
                    "waits for room",
                    f);
            final boolean isMissing =
                    functions.get(f, FunctionTable.KEPT)
                            < functions.get(f, FunctionTable.PROVISIONED);
            holds(
                    !isMissing || state.deadlines.isSet(DeadlineQueue.FUNCTION, f),
                    "waits for room without an end",
                    f);
            waiters++;
        }
        equal(
                "waiters for provisioned room",
                0,
                waiters,
                state.cell.get(CellTable.PROVISION_WAITERS));
        holds(
                state.cell.get(CellTable.PROVISION_CREDITS) <= waiters,
                "credits for provisioned room",
                0);
        for (int f = 0; f < functions.highWater(); f++) {
            if (functions.isLive(f)) {
                listed -= functions.get(f, FunctionTable.IN_PROVISION) == 1 ? 1 : 0;
                waiters -= functions.get(f, FunctionTable.IN_PROVISION) == 2 ? 1 : 0;
                final boolean isMissing =
                        functions.get(f, FunctionTable.DELETED) == 0
                                && functions.get(f, FunctionTable.KEPT)
                                        < functions.get(f, FunctionTable.PROVISIONED);
                holds(
                        !isMissing
                                || functions.get(f, FunctionTable.IN_PROVISION) != 0
                                || state.deadlines.isSet(DeadlineQueue.FUNCTION, f),
                        "misses provisioned sandboxes that no one starts, function",
                        f);
            }
        }
        equal("functions to be provisioned", 0, 0, listed);
        equal("functions that wait for room", 0, 0, waiters);
    }

    private void checkIdleOrder() {
        final int[] idle = new int[workers.highWater()];
        for (int s = 0; s < sandboxes.highWater(); s++) {
            if (sandboxes.isLive(s) && sandboxes.get(s, SandboxTable.STATE) == SandboxTable.IDLE) {
                idle[sandboxes.get(s, SandboxTable.WORKER)]++;
            }
        }
        for (int w = 0; w < workers.highWater(); w++) {
            if (workers.isLive(w)) {
                int before = NONE;
                int count = 0;
                for (int s = state.idleOrder.first(w); s != NONE; s = state.idleOrder.next(s)) {
                    final boolean belongs =
                            sandboxes.isLive(s)
                                    && sandboxes.get(s, SandboxTable.WORKER) == w
                                    && sandboxes.get(s, SandboxTable.STATE) == SandboxTable.IDLE;
                    holds(belongs, "in the order of idle ones but not idle there, sandbox", s);
                    holds(
                            before == NONE || state.idleOrder.isBefore(before, s),
                            "out of order among the idle ones, sandbox",
                            s);
                    before = s;
                    count++;
                }
                for (int i = 0; i < workers.get(w, WorkerTable.RECENTS); i++) {
                    final int s = workers.get(w, WorkerTable.RECENT[i]);
                    final boolean belongs =
                            sandboxes.isLive(s)
                                    && sandboxes.get(s, SandboxTable.WORKER) == w
                                    && sandboxes.get(s, SandboxTable.STATE) == SandboxTable.IDLE
                                    && sandboxes.get(s, SandboxTable.RECENT_PLACE) == i + 1;
                    holds(belongs, "among those last idle but not idle there, sandbox", s);
                    count++;
                }
                equal("length of the order of idle ones of worker", w, idle[w], count);
                equal("idle sandboxes of worker", workers, w, WorkerTable.IDLE, idle[w]);
            }
        }
    }

    private void checkHistograms() {
        final HistogramTable table = state.histograms;
        int owned = 0;
        for (int f = 0; f < functions.highWater(); f++) {
            if (functions.isLive(f) && functions.get(f, FunctionTable.HISTOGRAM) != NONE) {
                final int histogram = functions.get(f, FunctionTable.HISTOGRAM);
                holds(table.isLive(histogram), "histogram of the function is gone", f);
                equal("function of histogram", table, histogram, HistogramTable.FUNCTION, f);
                int sum = 0;
                for (int bin = 0; bin < HistogramTable.BINS.length; bin++) {
                    sum += table.get(histogram, HistogramTable.BINS[bin]);
                }
                equal("sum of histogram", table, histogram, HistogramTable.IN_BOUNDS, sum);
                owned++;
            }
        }
        equal("histograms", 0, owned, table.size());
    }
}
