package io.berth.isolation;

import io.berth.config.ProcessProperties;
import java.nio.file.Path;
import java.util.Objects;

/**
 * The settings of {@link LauncherKind#MICROVM}.
 *
 * @param guest the directory that {@link MicroVmGuest#build} has filled.
 * @param spares the number of machines that are booted in advance.
 */
public record MicroVmSettings(Path guest, Accelerator accelerator, int spares) {
    public static final Path DEFAULT_GUEST = Path.of("/var/lib/berth-guest");
    static final String GUEST = "berth.worker.microvm.guest";
    static final String ACCELERATOR = "berth.worker.microvm.accelerator";

    private static final int KERNEL_MB = 96;
    private static final int MONITOR_MB = 64;

    /** What executes a guest's instructions. */
    public enum Accelerator {
        KVM,
        /** Only for tests, since an emulator is slow and is no security boundary. */
        EMULATION
    }

    static MicroVmSettings of(final ProcessProperties properties) {
        return new MicroVmSettings(
                Objects.requireNonNullElse(properties.path(GUEST), DEFAULT_GUEST),
                properties.choice(ACCELERATOR, Accelerator.class, Accelerator.KVM),
                properties.number("berth.worker.microvm.spares", 2, 0, 64));
    }

    /** Returns the most memory that a micro-VM takes in addition to its function's. */
    public static int overheadMb(final int memoryMb) {
        // The host's page tables and those of the hypervisor each take 1/512.
        return machineMb(memoryMb) - memoryMb + MONITOR_MB + memoryMb / 256;
    }

    /** Returns a machine's RAM, of which its kernel takes a part in proportion. */
    static int machineMb(final int memoryMb) {
        return memoryMb + KERNEL_MB + memoryMb / 32;
    }

    public boolean isEmulated() {
        return accelerator == Accelerator.EMULATION;
    }
}
