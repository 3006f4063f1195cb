package io.berth.proof.replay;

import io.berth.client.FunctionSettings;
import io.berth.proof.load.LoadSchedule;
import io.berth.proof.trace.ReplayFunction;
import io.berth.proof.trace.ReplayPlan;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Adapts a replay plan to a load schedule. */
public record PlanSchedule(ReplayPlan plan) implements LoadSchedule {
    private static final int MAX_QUEUED = 100_000;

    /** Added to each timeout, since a healthy run on a busy machine could exceed a scaled one. */
    private static final long TIMEOUT_ROOM_NS = TimeUnit.SECONDS.toNanos(5);

    /** Returns the settings of the functions that the plan calls. */
    public List<FunctionSettings> functions() {
        return plan.functions().stream().map(PlanSchedule::settings).toList();
    }

    private static FunctionSettings settings(final ReplayFunction function) {
        return FunctionSettings.defaults(function.tenant(), function.name())
                .with(
                        s -> {
                            s.timeoutNs = function.timeoutNs() + TIMEOUT_ROOM_NS;
                            s.keepAliveNs = function.keepAliveNs();
                            s.expectedStartUpNs = function.startUpNs();
                            s.memoryMb = function.memoryMb();
                            s.maxQueued = MAX_QUEUED;
                        });
    }

    @Override
    public int size() {
        return plan.size();
    }

    @Override
    public long arrivalNs(final int i) {
        return plan.arrivalNs(i);
    }

    @Override
    public int functionIndex(final int i) {
        return plan.functionIndex(i);
    }

    @Override
    public long runNs(final int i) {
        return plan.runNs(i);
    }
}
