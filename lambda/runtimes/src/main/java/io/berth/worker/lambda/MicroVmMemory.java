package io.berth.worker.lambda;

import io.berth.config.ProcessProperties;
import io.berth.isolation.IsolationSettings;
import io.berth.isolation.LauncherKind;
import io.berth.isolation.MicroVmSettings;
import io.berth.worker.protocol.WorkerSettings;

/**
 * Turns the cost of micro-VMs into the one figure that the balancer adds to each sandbox. What that
 * figure cannot express is withheld from the memory that the worker offers.
 */
final class MicroVmMemory {
    /** Lambda's default and smallest size. */
    private static final int FUNCTION_MB = 128;

    private MicroVmMemory() {}

    /** Returns the settings with which a worker of this isolation registers. */
    static WorkerSettings apply(final WorkerSettings settings, final IsolationSettings isolation) {
        if (isolation.kind() != LauncherKind.MICROVM) {
            return settings;
        }
        final int fixedMb = MicroVmSettings.overheadMb(0);
        final int proportionalMb = MicroVmSettings.overheadMb(settings.memoryMb()) - fixedMb;
        final int sparesMb = isolation.microVm().spares() * MicroVmSettings.overheadMb(FUNCTION_MB);
        final int offeredMb = settings.memoryMb() - proportionalMb - sparesMb;
        if (offeredMb < FUNCTION_MB + fixedMb) {
            throw ProcessProperties.bad(
                    "berth.worker.memory.mb",
                    Integer.toString(settings.memoryMb()),
                    "enough for a micro-VM of %s MB and for the %s MB of berth.worker.microvm.spares"
                            .formatted(FUNCTION_MB + fixedMb + proportionalMb, sparesMb));
        }
        return settings.with(
                draft -> {
                    draft.memoryMb = offeredMb;
                    draft.guestOverheadMb = fixedMb;
                });
    }
}
