package io.berth.isolation;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.isolation.GuestEnd.Cause;
import io.berth.kernel.KernelFiles;
import io.netty.channel.Channel;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The contract of {@link Launcher}, for each kind. Every script ends by itself if a limit fails.
 */
class LauncherContractTest {
    private static final Map<LauncherKind, Scripts> OPEN = new HashMap<>();
    @TempDir static Path directory;

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC", "PLAIN"})
    @interface EachKind {}

    private static Scripts scripts(final LauncherKind kind) throws IOException {
        if (!OPEN.containsKey(kind)) {
            OPEN.put(kind, Scripts.of(kind, directory.resolve(kind.name())));
        }
        return OPEN.get(kind);
    }

    @AfterAll
    static void close() {
        OPEN.values().forEach(Scripts::close);
        OPEN.clear();
    }

    @EachKind
    void shouldTellOutputAndWhyItEnded(final LauncherKind kind) throws IOException {
        final Scripts scripts = scripts(kind);
        final Guest exits = scripts.start("echo out; cat; echo err >/dev/stderr; exit 3");
        assertEquals(List.of("err", "out"), Scripts.outputOf(exits).lines().sorted().toList());
        assertEquals(new GuestEnd(Cause.EXITED, 3), Scripts.endOf(exits));
        final Guest crashes = scripts.start("kill -SEGV $$");
        assertEquals("", Scripts.outputOf(crashes));
        assertEquals(new GuestEnd(Cause.SIGNALLED, 11), Scripts.endOf(crashes));
        final Guest missing =
                scripts.start(scripts.spec(List.of("./bootstrap"), 64, "tenant", "function"));
        assertTrue(Scripts.outputOf(missing).contains("bootstrap"));
        assertEquals(Cause.EXITED, Scripts.endOf(missing).cause());
    }

    @EachKind
    void shouldTieConnectionsToTheirGuest(final LauncherKind kind) throws IOException {
        final Scripts scripts = scripts(kind);
        final GuestSpec spec = scripts.spec(Scripts.ASK_WORKER, Map.of());
        final Guest first = scripts.launcher.launch(spec, Scripts.saying("first"));
        final Guest second = scripts.launcher.launch(spec, Scripts.saying("second"));
        assertEquals("first", Scripts.outputOf(first));
        assertEquals("second", Scripts.outputOf(second));
    }

    @ParameterizedTest
    @EnumSource(names = "BUBBLEWRAP")
    void shouldBoundTheConnectionsOfAGuest(final LauncherKind kind) throws IOException {
        assertEquals(
                "" + HostGuest.MAX_CONNECTIONS,
                scripts(kind)
                        .run(
                                "for ((n = 0; n < 300; n++)); do exec {fd}</dev/tcp/${AWS_LAMBDA_RUNTIME_API/://}; read -u $fd || break; done; echo $n"));
    }

    @EachKind
    void shouldGiveTheEnvironmentToTheProgramAlone(final LauncherKind kind) throws IOException {
        final Scripts scripts = scripts(kind);
        final String mark = UUID.randomUUID().toString();
        final String value = mark + " 'a' \"b\" $(exit) `exit` \\ %s\n); exit";
        final Guest guest =
                scripts.start(
                        scripts.spec(
                                "echo \"$SECRET\"; echo $UMLAUT; exec sleep 60",
                                Map.of("SECRET", value, "UMLAUT", "ü")));
        assertEquals(
                value, Scripts.nextLine(guest.output()) + "\n" + Scripts.nextLine(guest.output()));
        assertEquals("ü", new String(Scripts.nextLine(guest.output()).getBytes(ISO_8859_1), UTF_8));
        assertEquals(List.of(), Scripts.processesWith(mark));
        assertTrue(
                ProcessHandle.current()
                                .descendants()
                                .filter(
                                        process ->
                                                KernelFiles.read(
                                                                Path.of(
                                                                        "/proc/" + process.pid(),
                                                                        "environ"))
                                                        .contains(mark))
                                .count()
                        <= 1);
        guest.kill();
        assertEquals(
                "AWS_LAMBDA_RUNTIME_API HOME PATH PWD SHLVL TMPDIR",
                scripts.run("echo $(compgen -e -X _)"));
    }

    @Test
    void shouldRefuseAnEnvironmentThatNoProcessCanHave() throws IOException {
        assertRefused(Map.of("a b", ""), "'a b' needs a name");
        assertRefused(Map.of("A", "\0"), "NUL");
    }

    private static void assertRefused(final Map<String, String> environment, final String reason)
            throws IOException {
        final Scripts scripts = scripts(LauncherKind.PLAIN);
        final GuestSpec spec = scripts.spec("", environment);
        assertHas(assertThrows(IOException.class, () -> scripts.start(spec)).getMessage(), reason);
    }

    @EachKind
    void shouldKillAllProcessesAlsoWhenFrozenOrStarting(final LauncherKind kind)
            throws IOException {
        final Guest guest =
                scripts(kind).start("trap '' TERM; sleep 101 & sleep 101 & echo up; wait");
        assertEquals("up", Scripts.nextLine(guest.output()));
        final List<ProcessHandle> processes = Scripts.processesOf(kind, "sleep 101");
        assertFalse(processes.isEmpty());
        guest.freeze();
        assertEquals(Cause.KILLED, Scripts.stop(guest).cause());
        Scripts.awaitGone(processes);
        final Guest starting = scripts(kind).start("sleep 100");
        assertEquals(Cause.KILLED, Scripts.stop(starting).cause());
    }

    @EachKind
    void shouldEndAGuestAtItsMemory(final LauncherKind kind) throws IOException {
        Scripts.assumeCgroups();
        final Guest guest = scripts(kind).start("dd if=/dev/zero of=/dev/null bs=128M count=1");
        assertEquals(Cause.OUT_OF_MEMORY, Scripts.endOf(guest).cause());
        assertEquals(Scripts.MEMORY_MB, guest.peakMemoryBytes() >> 20, 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC"})
    void shouldConfineAGuest(final LauncherKind kind) throws IOException {
        assertConfined(scripts(kind));
    }

    static void assertConfined(final Scripts scripts) throws IOException {
        // As an interpreter whose prefix is the home directory, with the worker's files in it.
        final Path home = Scripts.readable(scripts.code.getParent());
        final Path worker = Scripts.readable(scripts.state.getParent());
        Scripts.readable(Files.writeString(worker.resolve("worker.key"), "key"));
        final Path bootstrap =
                Scripts.readable(Files.writeString(worker.resolve("bootstrap"), "bootstrap\n"));
        Files.setPosixFilePermissions(
                Files.writeString(scripts.code.resolve("file"), "code\n"),
                PosixFilePermissions.fromString("rw-rw-rw-"));
        scripts.run("touch /tmp/other");
        final String script =
                """
                exec 2>/dev/null
                echo /proc/[0-9]* | wc -w
                echo $PWD $(id -un) $HOSTNAME $(cat file "$WORKER/bootstrap") $(ls "$WORKER")
                for path in file /new /dev/new /etc/passwd /tmp/new /dev/shm/new; do
                  : >>$path && echo writes $path
                done
                ls -d /tmp/other /etc/shadow /sys/fs /run
                echo $(grep -E 'CapPrm|NoNewPrivs' /proc/self/status) $(ls /proc/self/fd)
                unshare --user true || echo no namespace
                cat /proc/{cmdline,config.gz,kallsyms,keys,timer_list} | wc -c
                """;
        assertEquals(
                """
                /var/task sbx_user1051 sandbox code bootstrap bootstrap
                writes /tmp/new
                writes /dev/shm/new
                CapPrm: 0000000000000000 NoNewPrivs: 1 0 1 2 3
                no namespace
                0""",
                scripts.run(
                                scripts.spec(
                                        script,
                                        Map.of("WORKER", worker.toString()),
                                        home,
                                        bootstrap))
                        .replaceFirst("^[34]\n", ""));
    }

    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC"})
    void shouldConfineALayer(final LauncherKind kind) throws IOException {
        assertLayerConfined(scripts(kind));
    }

    /** The layer's files have no protection of their own, and its links point at the worker's. */
    static void assertLayerConfined(final Scripts scripts) throws IOException {
        final Path secret = Scripts.writable(scripts.state.resolveSibling("layer.key"), "key");
        final Path layers = scripts.code.resolveSibling("layers");
        Scripts.writable(layers.resolve("data"), "data\n");
        Scripts.writable(
                layers.resolve("bin/tool"),
                """
                #!/bin/sh
                exec 2>/dev/null
                cat /opt/data /opt/absolute /opt/relative
                echo changed >/opt/data || touch /opt/new || rm /opt/data || echo read-only
                chmod 700 /opt/data || ln /opt/data /tmp/link || mount -o remount,rw /opt || echo fixed
                [ "$(/opt/id -u)" = "$(id -u)" ] && echo same user
                echo $(grep -E 'CapPrm|NoNewPrivs|Seccomp:' /proc/self/status)
                """);
        Files.deleteIfExists(layers.resolve("absolute"));
        Files.deleteIfExists(layers.resolve("relative"));
        Files.createSymbolicLink(layers.resolve("absolute"), secret);
        Files.createSymbolicLink(layers.resolve("relative"), layers.relativize(secret));
        Programs.run(List.of("install", "-m", "6755", "/usr/bin/id", layers.toString()), "");

        assertEquals(
                """
                data
                read-only
                fixed
                same user
                CapPrm: 0000000000000000 NoNewPrivs: 1 Seccomp: 2""",
                scripts.run(
                        scripts.spec(List.of("/opt/bin/tool"), layers, GuestSpec.DEFAULT_TMP_MB)));
        assertEquals(
                "755 read-only",
                scripts.run(
                        "echo $(stat -c %a /opt) $(ls -A /opt) $(touch /opt/new 2>/dev/null || echo read-only)"));
    }

    @Test
    void shouldConfineASpareLikeAnyGuest() throws IOException {
        assertSparesConfined(scripts(LauncherKind.BUBBLEWRAP));
    }

    static void assertSparesConfined(final Scripts scripts) throws IOException {
        final String describe =
                "env | grep -v ^_= | sort; ulimit -a; umask; cat /proc/self/oom_score_adj; grep -E '^(Cap|Seccomp|SigIgn)' /proc/self/status; ls -A /var /opt . ..; pwd -P; "
                        + Scripts.ASK_WORKER;
        final String ordinary = scripts.run(describe);
        scripts.usesSpares = true;
        try {
            assertEquals(ordinary, scripts.run(describe));
            assertConfined(scripts);
            assertLayerConfined(scripts);
        } finally {
            scripts.usesSpares = false;
        }
    }

    @Test
    void shouldShowASpareOnlyTheFilesOfItsOneFunction() throws IOException {
        final Scripts scripts = scripts(LauncherKind.BUBBLEWRAP);
        final GuestSpec spec = scripts.spec("", Map.of());
        final Path first = Scripts.writable(directory.resolve("a b\n/first"), "").getParent();
        final Path second = Scripts.writable(directory.resolve("c/second"), "").getParent();
        final Scripts.Waiting one = scripts.spareFor(spec);
        final Scripts.Waiting other = scripts.spareFor(spec);
        final Scripts.Waiting unused = scripts.spareFor(spec);
        assertTrue(one.spare().isUsable());

        other.spare().guest().freeze();
        one.spare().assign(spec.withFiles(first, null), Channel::close);
        other.spare().assign(spec.withFiles(second, second), Channel::close);

        assertFalse(one.spare().isUsable());
        assertThrows(
                IOException.class,
                () -> one.spare().assign(spec.withFiles(second, null), Channel::close));
        final String list = "echo $(find . /var/task /opt -mindepth 1)";
        assertEquals("./first /var/task/first", Scripts.outputOf(one.tell(list)));
        assertEquals("./second /var/task/second /opt/second", Scripts.outputOf(other.tell(list)));
        assertEquals("", Scripts.outputOf(unused.tell(list)));
    }

    @Test
    void shouldLetASpareLoadLibrariesThatItsFunctionBrings() throws IOException {
        final Scripts scripts = scripts(LauncherKind.BUBBLEWRAP);
        final Path code = directory.resolve("libraries");
        Scripts.writable(code.resolve("lib/libmine.so"), "x");
        final GuestSpec spec = scripts.spec("", Map.of()).withFiles(Scripts.readable(code), null);
        final Scripts.Waiting waiting =
                scripts.spareFor(spec, Map.of("LD_LIBRARY_PATH", "/var/task/lib:/opt/lib"));

        waiting.spare().assign(spec, Channel::close);

        // The linker names the file only if it has found it.
        final String said = Scripts.outputOf(waiting.tell("ls /opt; enable -f libmine.so mine"));
        assertTrue(said.matches("bash.*/var/task/lib/libmine.so.*"), said);
    }

    @Test
    void shouldKillASpareThatCannotServeItsFunction() throws IOException {
        final Scripts scripts = scripts(LauncherKind.BUBBLEWRAP);
        final GuestSpec spec = scripts.spec("", Map.of());
        final Map<String, GuestSpec> byReason =
                Map.of(
                        "cannot be mounted: No such file",
                        spec.withFiles(scripts.code, directory.resolve("missing")),
                        "another kind of function",
                        scripts.spec(List.of(), null, 80),
                        "'a b' needs a name",
                        scripts.spec("", Map.of("a b", "")));
        for (final String reason : byReason.keySet()) {
            final Scripts.Waiting waiting = scripts.spareFor(spec);
            final String message =
                    assertThrows(IOException.class, () -> waiting.run(byReason.get(reason)))
                            .getMessage();
            assertTrue(message.contains(reason), message);
            assertEquals(Cause.KILLED, Scripts.endOf(waiting.spare().guest()).cause());
        }
    }

    @EachKind
    void shouldOfferSparesOnlyWhereTheyWork(final LauncherKind kind) throws IOException {
        final Scripts scripts = scripts(kind);
        final GuestSpec inOpt = scripts.spec("", Map.of(), Path.of("/opt/python"));
        assertEquals(
                kind == LauncherKind.BUBBLEWRAP,
                scripts.launcher.canUseSpare(scripts.spec("", Map.of())));
        assertFalse(scripts.launcher.canUseSpare(inOpt));
        assertThrows(IOException.class, () -> scripts.spareFor(inOpt));
    }

    @Test
    void shouldPutASpareIntoTheCpuGroupOfItsFunction() throws IOException {
        assumeTrue(Scripts.assumeCgroups().sharesProcessor(), "there is no cpu controller");
        final Scripts scripts = scripts(LauncherKind.BUBBLEWRAP);
        final GuestSpec spec = scripts.spec("echo up; sleep 103; :", Map.of());
        final List<Guest> guests =
                List.of(
                        scripts.spareFor(spec).run(spec),
                        scripts.start(spec),
                        scripts.spareFor(spec).run(spec));
        try {
            for (final Guest guest : guests) {
                assertEquals("up", Scripts.nextLine(guest.output()));
            }
            Programs.await(
                    "three cgroups in that of one function",
                    () -> {
                        final List<Path> groups =
                                Scripts.processesWith("sleep 103").stream()
                                        .map(LauncherContractTest::cpuGroupOf)
                                        .distinct()
                                        .toList();
                        return groups.size() == 3
                                && groups.stream().map(Path::getParent).distinct().count() == 1;
                    });
        } finally {
            guests.forEach(Guest::kill);
            guests.forEach(Scripts::endOf);
        }
    }

    private static Path cpuGroupOf(final ProcessHandle process) {
        return KernelFiles.read(Path.of("/proc/" + process.pid(), "cgroup"))
                .lines()
                .filter(line -> line.contains("/function-"))
                .map(line -> Path.of(line.substring(line.indexOf('/'))))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void shouldCountWhatASpareHasAllocatedAgainstItsFunction() throws IOException {
        Scripts.assumeCgroups();
        final Scripts scripts = scripts(LauncherKind.BUBBLEWRAP);
        // A function that already has a guest makes the spare change its cgroup.
        final Guest neighbour = scripts.start("sleep 100");
        try {
            final GuestSpec spec = scripts.spec("", Map.of());
            final Scripts.Waiting waiting = scripts.spareFor(spec);
            final String fill = "dd if=/dev/zero bs=36M count=1 status=none | ";
            final Guest guest =
                    waiting.tell(
                            fill
                                    + "{ head -c 1 >/dev/null; echo held; until [ -e /var/task/go ]; do sleep 0.01; done; "
                                    + fill
                                    + "wc -c; }; exit 1");
            assertEquals("held", Scripts.nextLine(guest.output()));

            final Path code = Scripts.writable(directory.resolve("memory/go"), "").getParent();
            waiting.spare().assign(spec.withFiles(code, null), Channel::close);

            assertEquals(Cause.OUT_OF_MEMORY, Scripts.endOf(guest).cause());
        } finally {
            Scripts.stop(neighbour);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC"})
    void shouldHaveBashAndItsOwnAddress(final LauncherKind kind) throws IOException {
        final Scripts scripts = scripts(kind);
        final List<String> command =
                List.of(
                        "/bin/sh",
                        "-c",
                        "echo ${BASH_VERSION:+bash} $(ls /var/runtime) $(grep -c '^127.0.0.1 sandbox' /etc/hosts)");
        final Path runtime =
                Scripts.writable(scripts.code.resolveSibling("runtime/bootstrap"), "").getParent();

        final GuestSpec spec =
                new GuestSpec(
                        command,
                        Map.of(),
                        scripts.code,
                        List.of(),
                        Scripts.MEMORY_MB,
                        "tenant",
                        "function",
                        null,
                        GuestSpec.DEFAULT_TMP_MB,
                        List.of(),
                        runtime,
                        null);
        assertEquals("bash bootstrap 0", scripts.run(spec));
    }

    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC"})
    void shouldHaveATmpOfItsSizeBesideItsMemory(final LauncherKind kind) throws IOException {
        final Scripts scripts = scripts(kind);
        assumeTrue(scripts.hasTmpOnDisk(), "this host cannot mount disk images");
        final List<String> fill =
                List.of(
                        "bash",
                        "-c",
                        "head -c 80M /dev/zero >/tmp/a && ! head -c 4M /dev/zero >/tmp/b");

        final Guest guest = scripts.start(scripts.spec(fill, null, 80));

        assertTrue(Scripts.outputOf(guest).endsWith("No space left on device"));
        assertEquals(new GuestEnd(Cause.EXITED, 0), Scripts.endOf(guest));
        assertEquals(
                "1777 root",
                scripts.run(
                        "echo $(stat -c '%a %U' /tmp) $(ls -A /tmp); fallocate -l 512M /tmp/a; fallocate -l 8M /tmp/b 2>/dev/null && echo too large"));
        assertEquals(List.of(), scripts.warnings);
    }

    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC"})
    void shouldNotRunAGuestAsRootOfTheHost(final LauncherKind kind) throws IOException {
        final Guest guest = scripts(kind).start("echo up; sleep 102; :");
        assertEquals("up", Scripts.nextLine(guest.output()));
        assertFalse(
                KernelFiles.isRoot(
                        Path.of(
                                "/proc/"
                                        + Scripts.processesOf(kind, "up; sleep 102")
                                                .get(0)
                                                .pid())));
        Scripts.stop(guest);
    }

    @ParameterizedTest
    @EnumSource(names = "BUBBLEWRAP")
    void shouldLetAFrozenGuestGoOnOnlyAfterItsThaw(final LauncherKind kind) throws Exception {
        Scripts.assumeCgroups();
        final Scripts scripts = scripts(kind);
        final CompletableFuture<Channel> connection = new CompletableFuture<>();
        final Guest guest =
                scripts.launcher.launch(
                        scripts.spec(Scripts.ASK_WORKER, Map.of()), connection::complete);
        final Channel channel = connection.get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS);
        guest.freeze();
        Scripts.saying("go").accept(channel);
        assertEquals("worker", scripts.run(Scripts.ASK_WORKER));
        assertEquals(0, guest.output().available());
        guest.thaw();
        assertEquals("go", Scripts.outputOf(guest));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldKeepCountedOutputFromAGuestThatReadsItsOwn() throws Exception {
        final Scripts scripts = scripts(LauncherKind.PLAIN);
        final CompletableFuture<Channel> connection = new CompletableFuture<>();
        final String script = "echo mine; " + Scripts.ASK_WORKER + "; read </dev/stdout";
        final Guest guest =
                scripts.launcher.launch(scripts.spec(script, Map.of()), connection::complete);
        final Channel channel = connection.get(Programs.PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertEquals(5, guest.output().available());
        Scripts.saying("go").accept(channel);
        assertEquals("mine", Scripts.outputOf(guest));
    }
}
