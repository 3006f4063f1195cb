package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Emulated micro-VMs for tests. Their guest is built once, and is kept in the user's cache. */
final class MicroVms {
    static final Path GUEST =
            Path.of(System.getProperty("user.home"), ".cache/berth-tests/microvm-guest");

    private MicroVms() {}

    static void assumeGuest() {
        Scripts.assumePrograms(
                "qemu-system-x86_64", "mkfs.erofs", "busybox", "nft", "socat", "apt-get");
        if (!MicroVmGuest.isBuilt(GUEST)) {
            assertDoesNotThrow(
                    () -> MicroVmGuest.build(GUEST, List.of("python3", "socat"), null, line -> {}));
        }
    }

    static IsolationSettings emulated(final IsolationSettings base, final int spares) {
        // A test that runs as another user cannot find the cache by itself.
        final Path guest = Path.of(System.getProperty(MicroVmSettings.GUEST, GUEST.toString()));
        return new IsolationSettings(
                LauncherKind.MICROVM,
                base.nodes(),
                base.workerPort(),
                base.metricsPort(),
                base.endpoints(),
                base.allowed(),
                base.denied(),
                base.secrets(),
                new MicroVmSettings(guest, MicroVmSettings.Accelerator.EMULATION, spares));
    }

    static VmLauncher.Means means() throws IOException {
        return VmLauncher.Means.of(emulated(IsolationSettings.defaults(), 0).microVm());
    }

    static Scripts open(final Path directory, final int spares, final VmLauncher.Means means)
            throws IOException {
        return new Scripts(
                directory,
                (state, warnings) ->
                        new VmLauncher(
                                means,
                                emulated(IsolationSettings.defaults(), spares),
                                state,
                                true,
                                warnings));
    }

    static List<ProcessHandle> monitors() {
        return Scripts.processesWith("qemu-system");
    }
}
