package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The refusals of the builder and the launcher. Nothing is downloaded or booted. */
class MicroVmGuestTest {
    @TempDir Path directory;

    @BeforeEach
    void assumePrograms() {
        assumeFalse(SystemCalls.IS_ARM, "micro-VMs need x86-64");
        Scripts.assumePrograms("dpkg-query", "mkfs.erofs", "busybox", "qemu-system-x86_64");
    }

    @ParameterizedTest
    @CsvSource({"berth-missing,is not installed on this host", "bash,cannot be unpacked"})
    void shouldKeepTheOldGuestIfABuildFails(final String name, final String reason)
            throws IOException {
        final Path old = Files.writeString(directory.resolve(MicroVmGuest.KERNEL), "old");

        final String said =
                assertThrows(
                                IOException.class,
                                () -> MicroVmGuest.build(directory, List.of(name), old, line -> {}))
                        .getMessage();

        assertTrue(said.contains(reason) && !said.contains("\n"), said);
        assertEquals(List.of(old), KernelFiles.list(directory));
        assertEquals("old", Files.readString(old));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kvm", "emulation"})
    void shouldNotFallBack(final String accelerator) throws IOException {
        final IsolationSettings settings =
                Scripts.settings(
                        Map.of(
                                IsolationSettings.KIND,
                                "microvm",
                                MicroVmSettings.GUEST,
                                directory.toString(),
                                MicroVmSettings.ACCELERATOR,
                                accelerator));

        final String said =
                assertThrows(
                                IOException.class,
                                () -> Launchers.open(settings, directory, line -> {}))
                        .getMessage();

        final boolean lacksKvm =
                accelerator.equals("kvm")
                        && (!Files.isWritable(Qemu.KVM)
                                || GuestUser.WORKER_IS_ROOT && isOnlyForRoot(Qemu.KVM));
        assertTrue(said.startsWith("berth.worker.isolation=microvm does not work here: "), said);
        assertTrue(said.contains(lacksKvm ? "/dev/kvm" : "build-guest --dir " + directory), said);
        assertEquals(List.of(), KernelFiles.list(directory));
    }

    private static boolean isOnlyForRoot(final Path device) throws IOException {
        return Files.getAttribute(device, "unix:gid").equals(0)
                && !Files.getPosixFilePermissions(device)
                        .contains(PosixFilePermission.OTHERS_WRITE);
    }

    @Test
    void shouldRefuseADeviceThatOnlyItsOwnerCanOpen() throws IOException {
        final Path device = Files.createFile(directory.resolve("kvm"));
        Files.setPosixFilePermissions(device, PosixFilePermissions.fromString("rw-r--r--"));
        final IOException refusal =
                assertThrows(IOException.class, () -> Qemu.checkGroupOf(device));
        assertTrue(refusal.getMessage().contains("chmod 660"), refusal::getMessage);

        Files.setPosixFilePermissions(device, PosixFilePermissions.fromString("rw-rw-rw-"));
        Qemu.checkGroupOf(device);
    }

    @Test
    void shouldGiveTheMachineAClockUnderKvm() throws IOException {
        final List<String> command = new Qemu(Qemu.KVM).command(directory, 128, 1, "");

        final String machine = command.get(command.indexOf("-M") + 1);
        assertTrue(List.of(machine.split(",")).contains("rtc=on"), machine);
    }

    @Test
    void shouldSayHowToGetTheNetworkDevice() {
        final Path device = directory.resolve("tun");
        final String said =
                assertThrows(IOException.class, () -> MonitorSandbox.requireTun(device))
                        .getMessage();
        assertTrue(said.contains(device + ": load the module 'tun'"), said);
    }

    @Test
    void shouldKnowItsInterpretersAndOutdatedPackages() throws IOException {
        for (final String name : List.of("kernel", "initrd", "root", "packages")) {
            Files.writeString(directory.resolve(name), "bash 0.1\n");
        }
        Files.write(directory.resolve("paths"), List.of("/usr/bin", "/usr/bin/python3"));
        final MicroVmGuest guest = MicroVmGuest.in(directory);

        assertEquals(
                List.of(true, true, false),
                Stream.of("/bin/python3", "/opt/node/bin/node", "/usr/bin/node")
                        .map(Path::of)
                        .map(guest::canRun)
                        .toList());
        assertEquals("it has bash 0.1, unlike the host", guest.protection().found());
    }
}
