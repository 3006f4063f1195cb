package io.berth.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.kernel.CpuTime;
import io.berth.kernel.KernelFiles;
import io.berth.kernel.ProcFiles;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What only micro-VMs have. They are emulated. */
@Tag("long")
@Tag("release")
@Timeout(900)
class MicroVmTest {
    @TempDir Path directory;

    @BeforeEach
    void assumeHostCan() {
        Scripts.assumeHostCan(LauncherKind.MICROVM);
        Scripts.assumeCgroups();
    }

    private Scripts open(final int spares) throws IOException {
        return MicroVms.open(directory, spares, MicroVms.means());
    }

    private static GuestSpec spec(
            final Scripts scripts, final String tenant, final int memoryMb, final String script) {
        return scripts.spec(List.of("bash", "-c", script), memoryMb, tenant, "function");
    }

    @Test
    void shouldOpenWithAWarningAndRunTheHostsPython() throws IOException {
        final IsolationSettings settings = MicroVms.emulated(IsolationSettings.defaults(), 0);
        final Path module = Scripts.writable(directory.resolve("prefix/mine.py"), "print(6 * 7)");
        try (Scripts scripts =
                new Scripts(
                        directory,
                        (state, warnings) ->
                                (VmLauncher) Launchers.open(settings, state, warnings))) {
            final GuestSpec spec =
                    scripts.spec(
                            "/usr/bin/python3 -m mine",
                            Map.of("PYTHONPATH", module.getParent().toString()),
                            Path.of("/usr/bin"),
                            Path.of("/usr/lib"),
                            module.getParent());

            assertEquals("42", scripts.run(spec));
            assertTrue(scripts.warnings.get(0).contains("no security boundary"));
            assertEquals(
                    3,
                    KernelFiles.list(scripts.workspace().resolve("drives")).size(),
                    "the trial's code, the function's, and the prefix, but nothing of /usr");
        }
    }

    @Test
    void shouldUseBootedSparesThatShareNoRandomState() throws IOException {
        try (Scripts scripts = open(2)) {
            final VmSpares spares = ((VmLauncher) scripts.launcher).spares();
            spares.refill(Scripts.MEMORY_MB);
            Programs.await("a spare", () -> !spares.ready().isEmpty());
            Programs.await("both spares", () -> spares.ready().size() == 2);
            final List<String> values = new ArrayList<>();
            for (final VmMachine spare : spares.ready()) {
                final Guest guest =
                        scripts.start(
                                "od -An -N16 -tx8 /dev/urandom; cat /proc/sys/kernel/random/boot_id");
                Scripts.outputOf(guest).lines().forEach(values::add);
                assertTrue(spare.sandbox().end().isDone(), "the function ran in the spare");
                assertTrue(
                        guest.cpuTime().cpuNs() < spare.sandbox().cpuTime().cpuNs() / 2,
                        "the boot is not metered");
            }
            assertEquals(4, Set.copyOf(values).size(), values::toString);

            Programs.await("new spares", () -> spares.ready().size() == 2);
            final List<VmMachine> next = spares.ready();
            spares.refill(2 * Scripts.MEMORY_MB);
            assertEquals(
                    GuestEnd.Cause.KILLED,
                    Scripts.endOf(next.get(0).sandbox()).cause(),
                    "the oldest makes room for another size");
            next.get(1).discard();
            assertEquals("worker", scripts.run(Scripts.ASK_WORKER));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {128, 10_240})
    void shouldGiveAFunctionAllItsMemory(final int memoryMb) throws IOException {
        try (Scripts scripts = open(0)) {
            final Guest guest =
                    scripts.start(
                            spec(
                                    scripts,
                                    "a",
                                    memoryMb,
                                    "grep MemAvailable /proc/meminfo | tr -dc 0-9; dd if=/dev/zero of=/dev/null bs=120M count=1 status=none"));
            final long availableMb = Long.parseLong(Scripts.outputOf(guest)) >> 10;
            assertTrue(availableMb >= memoryMb, availableMb + " MB");
            assertEquals(GuestEnd.ofStatus(0), Scripts.endOf(guest));
        }
    }

    @Test
    void shouldDeliverMuchOutputWhole() throws IOException {
        try (Scripts scripts = open(0)) {
            final Guest guest = scripts.start("seq 300000");
            Programs.await("a full buffer", () -> guest.output().available() == 64 << 10);
            assertEquals(
                    IntStream.rangeClosed(1, 300_000).mapToObj(Integer::toString).toList(),
                    new String(guest.output().readAllBytes(), UTF_8).lines().toList());
        }
    }

    @Test
    void shouldNotKillAnExtensionInPlaceOfARuntimeThatHasExited() throws IOException {
        try (Scripts scripts = open(0)) {
            Scripts.writable(
                    scripts.code.resolve("extension"), "#!/bin/bash\n" + Scripts.ASK_WORKER);
            final CompletableFuture<Channel> connection = new CompletableFuture<>();
            final Guest guest =
                    scripts.launcher.launch(
                            new GuestSpec(
                                    List.of("true"),
                                    Map.of(),
                                    scripts.code,
                                    List.of(),
                                    Scripts.MEMORY_MB,
                                    "tenant",
                                    "function",
                                    null,
                                    GuestSpec.DEFAULT_TMP_MB,
                                    List.of("./extension")),
                            connection::complete);
            guest.extensions().startRuntime();
            Programs.await(
                    "the runtime's exit",
                    () -> guest.extensions().runtimeExit().isDone() && connection.isDone());

            guest.killRuntime();
            // After a thaw, the worker's words wait for all earlier orders.
            guest.freeze();
            guest.thaw();
            Scripts.saying("alive").accept(connection.join());

            assertEquals("alive", Scripts.nextLine(guest.extensions().output()));
        }
    }

    @Test
    void shouldConfineTheMonitor() throws IOException {
        try (Scripts scripts = open(0)) {
            assertEquals("up", Scripts.nextLine(scripts.start("echo up; sleep 100").output()));
            final Path monitor = Path.of("/proc/" + MicroVms.monitors().get(0).pid());
            final List<String> status = KernelFiles.words(monitor.resolve("status"));

            assertFalse(KernelFiles.isRoot(monitor));
            assertEquals("0000000000000000", status.get(status.indexOf("CapPrm:") + 1));
            assertEquals(
                    KernelFiles.field(
                                    KernelFiles.words(Path.of("/proc/self/status")),
                                    "Seccomp_filters:")
                            + 2,
                    KernelFiles.field(status, "Seccomp_filters:"));
            assertFalse(Files.exists(Path.of(monitor + "/root" + scripts.state)));
            final Path drives = Path.of(monitor + "/root" + MonitorSandbox.DRIVES);
            assertEquals(
                    List.of(drives.resolve("tmp")),
                    KernelFiles.list(drives).stream().filter(Files::isWritable).toList());
        }
    }

    @Test
    void shouldMeterAndShareACpuByTenantAndMemory() throws IOException {
        final String cpu = ProcFiles.affinity(ProcFiles.PROC).split("\\D")[0];
        final String spin = "echo up; while :; do :; done";
        try (Scripts scripts = open(0)) {
            final List<Guest> guests = new ArrayList<>();
            for (final GuestSpec spec :
                    List.of(
                            spec(scripts, "a", 64, spin),
                            spec(scripts, "b", 64, spin),
                            spec(scripts, "b", 448, spin))) {
                final Guest guest = scripts.start(spec);
                assertEquals("up", Scripts.nextLine(guest.output()));
                guest.freeze();
                guests.add(guest);
            }
            for (final ProcessHandle monitor : MicroVms.monitors()) {
                Programs.run(List.of("taskset", "-apc", cpu, "" + monitor.pid()), "");
            }
            guests.forEach(Guest::thaw);

            final List<CpuTime> used = GuestCpuTest.measure(guests, 3_000_000_000L);

            final double allNs = GuestCpuTest.sum(used);
            assertEquals(0.5, used.get(0).cpuNs() / allNs, 0.1, used::toString);
            assertEquals(0.0625, used.get(1).cpuNs() / allNs, 0.05, used::toString);
            assertTrue(used.get(1).waitNs() > used.get(1).cpuNs(), used::toString);
        }
    }
}
