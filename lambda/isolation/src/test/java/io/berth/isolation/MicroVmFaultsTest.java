package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.kernel.KernelFiles;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** No function can break its machine, so these tests put each fault into the agent. */
@Tag("long")
@Tag("release")
@Timeout(900)
class MicroVmFaultsTest {
    private static final String WAIT = "echo up; sleep 600";

    @TempDir Path directory;

    @BeforeEach
    void assumeHostCan() {
        Scripts.assumeHostCan(LauncherKind.MICROVM);
        Scripts.assumeCgroups();
    }

    /** Opens a launcher whose guests run this Perl for {@link Guest#terminateRuntime}. */
    private Scripts withFault(final String fault) throws IOException {
        final VmLauncher.Means real = MicroVms.means();
        return MicroVms.open(
                directory,
                0,
                new VmLauncher.Means(
                        real.monitor(),
                        real.agent().replace("kill \"TERM\", runtime()", fault),
                        real.patience()));
    }

    private static Guest broken(final Scripts scripts, final String fault) throws IOException {
        final Guest guest =
                scripts.start("echo " + Programs.quote(fault) + " >/tmp/fault; " + WAIT);
        assertEquals("up", Scripts.nextLine(guest.output()));
        guest.terminateRuntime();
        return guest;
    }

    private static void assertFails(final Guest guest, final String reason) throws IOException {
        final String said = Scripts.outputOf(guest);
        assertTrue(said.startsWith("The micro-VM has failed: ") && said.contains(reason), said);
        assertEquals(new GuestEnd(GuestEnd.Cause.SIGNALLED, 9), Scripts.endOf(guest));
    }

    @Test
    void shouldFailOnlyTheGuestThatPanicsHangsOrFloods() throws IOException {
        try (Scripts scripts = withFault("eval read_file(\"$ROOT/tmp/fault\")")) {
            final CompletableFuture<Channel> connection = new CompletableFuture<>();
            final Guest neighbour =
                    scripts.launcher.launch(
                            scripts.spec(Scripts.ASK_WORKER, Map.of()), connection::complete);

            assertFails(broken(scripts, "write_file('/proc/sysrq-trigger', 'c')"), "Kernel panic");
            assertFails(
                    broken(scripts, "1 while syswrite($worker, 'x' x 9999); sleep"),
                    "a report of type 120");
            final Guest loud = broken(scripts, "report(1, 'x' x 9999) while 1");
            final Guest hung =
                    broken(scripts, "report(1, qq(hung\\n)); print STDERR 'x' x 999 while 1");
            assertEquals("hung", Scripts.nextLine(hung.output()));
            Programs.await("a full buffer", () -> loud.output().available() == 64 << 10);

            Scripts.saying("well").accept(connection.join());
            assertEquals("well", Scripts.outputOf(neighbour));
            for (final Guest guest : List.of(loud, hung)) {
                assertEquals(GuestEnd.Cause.KILLED, Scripts.stop(guest).cause());
            }
            assertEquals(2, scripts.warnings.size(), scripts.warnings::toString);
            assertEquals(List.of(), MicroVms.monitors());
        }
    }

    @Test
    void shouldSetTheClockBeforeAThawedGuestGetsItsEvent() throws IOException {
        try (Scripts scripts = withFault("set_clock(1e12); report(1, time . qq(\\n))")) {
            final CompletableFuture<Channel> connection = new CompletableFuture<>();
            final Guest guest =
                    scripts.launcher.launch(
                            scripts.spec(
                                    "read </dev/tcp/${AWS_LAMBDA_RUNTIME_API/://}; echo $EPOCHSECONDS",
                                    Map.of()),
                            connection::complete);
            final Channel channel = connection.join();
            guest.terminateRuntime();
            assertEquals(1e9, Long.parseLong(Scripts.nextLine(guest.output())), 60);

            guest.freeze();
            Scripts.saying("go").accept(channel);
            guest.thaw();

            assertEquals(
                    Instant.now().getEpochSecond(), Long.parseLong(Scripts.outputOf(guest)), 60.0);
        }
    }

    @Test
    void shouldDropPacketsFromAnotherAddress() throws IOException {
        // IP_TRANSPARENT lets the agent use any source. The destination is this launcher's router.
        final String send =
                """
        socket(my $udp, 2, 2, 0); setsockopt($udp, 0, 19, 1);
        bind($udp, pack("S n C4 x8", 2, 0, 169, 254, 70, 7)) or die;
        send($udp, "x", 0, getpeername($worker)) for 1 .. 100; report(1, "sent\\n")
        """;
        try (Scripts scripts = withFault(send)) {
            assertEquals("sent", Scripts.nextLine(broken(scripts, "").output()));
            final List<String> counts =
                    KernelFiles.words(
                            Path.of("/proc/" + MicroVms.monitors().get(0).pid(), "net/dev"));
            final long received = Long.parseLong(counts.get(counts.indexOf("tap0:") + 2));
            final long forwarded = Long.parseLong(counts.get(counts.indexOf("eth0:") + 10));
            assertEquals(100, received - forwarded, 10.0);
        }
    }

    @Test
    void shouldRecoverFromTheLossOfItsFiles() throws IOException {
        try (Scripts scripts = withFault("")) {
            scripts.launcher.prepare(scripts.code);
            Workspace.remove(scripts.workspace().resolve("drives"));
            Files.delete(scripts.workspace().resolve("boot/root"));
            assertEquals("worker", scripts.run(Scripts.ASK_WORKER));
        }
    }

    @Test
    void shouldSurviveAFullDiskAndShareOpt() throws IOException {
        HostMountsTest.runOnMadeUpHost(MicroVmFaultsTest.class, directory);
    }

    public static void main(final String[] arguments) throws IOException {
        final Path filler = Path.of(arguments[0], "filler");
        try (Scripts scripts = Scripts.of(LauncherKind.MICROVM, filler.getParent())) {
            final Guest greedy = scripts.start("head -c 20M /dev/zero >/tmp/file; sync; " + WAIT);
            assertEquals("up", Scripts.nextLine(greedy.output()));

            HostMountsTest.fill(filler);

            assertEquals(GuestEnd.Cause.KILLED, Scripts.endOf(greedy).cause());
            assertTrue(
                    assertThrows(IOException.class, () -> scripts.start(""))
                            .getMessage()
                            .contains("is nearly full"));
            Files.delete(filler);
            HostMountsTest.assertShowsLayersAroundAnInterpreter(scripts);
        }
    }

    private String refusal(final VmLauncher.Means means) throws IOException {
        try (Scripts scripts = MicroVms.open(directory, 0, means)) {
            final IOException refused = assertThrows(IOException.class, scripts.launcher::check);
            assertEquals(List.of(), MicroVms.monitors());
            return refused.getMessage();
        }
    }

    @Test
    void shouldSayWhyABootFails() throws IOException {
        final VmLauncher.Means real = MicroVms.means();
        final String said =
                refusal(
                        new VmLauncher.Means(
                                real.monitor(),
                                "print qq(no \\e luck\\n); sleep 1",
                                real.patience()));
        assertTrue(said.matches("the micro-VM does not boot: .*no luck.*"), said);
        assertEquals(
                "the micro-VM did not boot in time: check the host's load",
                refusal(new VmLauncher.Means(real.monitor(), "sleep", Duration.ofSeconds(1))));
    }

    /** A null device stands in for KVM. Like the real one, it is open only to its group. */
    @Test
    void shouldLetTheMonitorOpenKvmAndNeverEmulateInstead() throws IOException {
        assumeTrue(GuestUser.WORKER_IS_ROOT, "only root can make a device");
        final Path device = directory.resolve("kvm");
        Programs.run(List.of("mknod", "-m", "660", device.toString(), "c", "1", "3"), "");
        Files.setAttribute(device, "unix:gid", 54_321);

        final String said =
                refusal(new VmLauncher.Means(new Qemu(device), "", Duration.ofMinutes(1)));

        assertTrue(said.contains("failed to initialize kvm: Inappropriate ioctl"), said);
    }
}
