package io.berth.proof.demo;

import io.berth.client.FunctionSettings;
import io.berth.proof.replay.PlanSchedule;
import io.berth.proof.trace.CpuMix;
import io.berth.proof.trace.ReplayPlan;
import io.berth.wire.CpuLoad;
import io.berth.worker.sandbox.DeclaredCpu;
import java.util.List;
import java.util.stream.IntStream;

/** The CPUs that the demo declares, since its synthetic functions use none. */
final class ModelledCpus {
    /** The part of the declared cores that the calls need on average. */
    private static final double USE = 0.6;

    private ModelledCpus() {}

    /** Returns the plan's functions, each declaring a CPU share from {@link CpuMix}. */
    static List<FunctionSettings> functions(final ReplayPlan plan) {
        final List<FunctionSettings> plain = new PlanSchedule(plan).functions();
        return IntStream.range(0, plain.size())
                .mapToObj(i -> plain.get(i).with(s -> s.code = DeclaredCpu.code(share(plan, i))))
                .toList();
    }

    /** Returns the cores that each worker must declare for the plan to use {@link #USE} of them. */
    static int cores(final ReplayPlan plan, final int workers) {
        double cpuNs = 0;
        for (int i = 0; i < plan.size(); i++) {
            cpuNs += (double) plan.runNs(i) * share(plan, plan.functionIndex(i)) / CpuLoad.ONE;
        }
        final double cores = Math.ceil(cpuNs / plan.lengthNs() / USE / workers);
        return (int) Math.max(1, Math.min(cores, CpuLoad.MAX_CORES / CpuLoad.ONE));
    }

    private static int share(final ReplayPlan plan, final int function) {
        return CpuMix.share(plan.settings().seed(), function);
    }
}
