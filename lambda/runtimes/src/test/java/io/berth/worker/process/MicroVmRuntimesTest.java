package io.berth.worker.process;

import static io.berth.worker.sandbox.HostDriver.TAIL;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.isolation.MicroVmGuest;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each interpreter, and extensions with telemetry, in emulated micro-VMs with the default guest.
 */
@Tag("release")
@Timeout(900)
@EnabledIf(
        value = "hasPrograms",
        disabledReason = "qemu-system-x86, erofs-utils or busybox-static is not installed")
class MicroVmRuntimesTest extends RealExtensionsTest {
    private static final Path GUEST =
            Path.of(
                    System.getProperty("user.home"),
                    ".cache/berth-tests/microvm-guest-interpreters");

    @Override
    String moreSettings() {
        if (!MicroVmGuest.isBuilt(GUEST)) {
            assertDoesNotThrow(
                    () ->
                            MicroVmGuest.build(
                                    GUEST, MicroVmGuest.interpreterPackages(), null, line -> {}));
        }
        return """
                berth.worker.isolation=microvm
                berth.worker.microvm.accelerator=emulation
                berth.worker.microvm.spares=1
                berth.worker.microvm.guest=%s
                berth.worker.runtime.python=/usr/bin/python3
                """
                .formatted(GUEST);
    }

    static boolean hasPrograms() {
        return Stream.of("qemu-system-x86_64", "mkfs.erofs", "busybox", "apt-get")
                .allMatch(name -> Files.exists(Path.of("/usr/bin", name)));
    }

    @ParameterizedTest
    @EnumSource(names = {"PYTHON", "NODE", "JAVA", "RUBY"})
    void shouldLogEachCallsOutputBeforeItsEndAndCarryLargePayloads(final Probe probe)
            throws IOException {
        try (Box box = start(probe, 1)) {
            for (int call = 0; call < 20; call++) {
                final String tail = box.call(0, probe == Probe.RUBY ? "log" : "print", TAIL).tail();
                assertTrue(
                        tail.matches("(?s).*(grüße|noted)\nEND .*Max Memory Used: [1-9].*"), tail);
            }
            final String large = "x".repeat(2 << 20);
            assertTrue(large.equals(box.call(large).word()));
        }
    }
}
