package io.berth.isolation;

import static io.berth.isolation.Scripts.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.isolation.GuestEnd.Cause;
import io.berth.isolation.LauncherContractTest.EachKind;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Extensions in real sandboxes. Every script ends by itself if a limit fails. */
@Tag("long")
@Tag("concurrent")
class GuestExtensionsTest {
    private static final Map<LauncherKind, Scripts> OPEN = new HashMap<>();
    @TempDir static Path directory;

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

    private static Guest start(
            final LauncherKind kind, final String runtime, final String... extensions)
            throws IOException {
        final Scripts scripts = scripts(kind);
        final Path layers = Scripts.readable(Files.createTempDirectory(directory, "layers"));
        final List<String> programs = new ArrayList<>();
        for (final String script : extensions) {
            final String name = "extension-" + programs.size();
            Scripts.readable(Files.writeString(layers.resolve(name), "#!/bin/bash\n" + script));
            programs.add(scripts.launcher.layersPath(layers) + "/" + name);
        }
        return scripts.start(
                new GuestSpec(
                        List.of("bash", "-c", runtime),
                        Map.of("OWN", "1", "_HANDLER", "h", "LAMBDA_TASK_ROOT", "r"),
                        scripts.code,
                        List.of(),
                        Scripts.MEMORY_MB,
                        "tenant",
                        "function",
                        layers,
                        GuestSpec.DEFAULT_TMP_MB,
                        programs));
    }

    @EachKind
    void shouldStartExtensionsFirstAndReportEachExit(final LauncherKind kind) throws IOException {
        final String variables = "echo $OWN$_HANDLER$LAMBDA_TASK_ROOT";
        final Guest guest =
                start(
                        kind,
                        variables + " $(cat $TMPDIR/first); exit 4",
                        variables
                                + " >/dev/stdout; echo first >$TMPDIR/first; printf cut >&2; exit 3");
        final GuestExtensions extensions = guest.extensions();
        assertEquals(new GuestEnd(Cause.EXITED, 3), await(extensions.exit(0)));
        assertEquals(0, guest.output().available());

        extensions.startRuntime();
        assertEquals("1hr first", Scripts.outputOf(guest));
        assertEquals(new GuestEnd(Cause.EXITED, 4), Scripts.endOf(guest));
        assertEquals(new GuestEnd(Cause.EXITED, 4), await(extensions.runtimeExit()));
        assertEquals("1\ncut", new String(extensions.output().readAllBytes(), UTF_8));
    }

    @EachKind
    void shouldSignalOnlyTheRuntime(final LauncherKind kind) throws IOException {
        final String stubborn = "trap 'echo term' TERM; sleep 103 & echo up; wait; wait";
        final Guest alone = start(kind, stubborn);
        assertEquals("up", Scripts.nextLine(alone.output()));
        alone.terminateRuntime();
        assertEquals("term", Scripts.nextLine(alone.output()));
        Scripts.stop(alone);

        final Guest guest = start(kind, stubborn, "echo up; exec sleep 104");
        assertEquals("up", Scripts.nextLine(guest.extensions().output()));
        guest.extensions().startRuntime();
        assertEquals("up", Scripts.nextLine(guest.output()));
        guest.terminateRuntime();
        assertEquals("term", Scripts.nextLine(guest.output()));
        final List<ProcessHandle> ofRuntime = Scripts.processesWith("sleep 103");
        guest.killRuntime();
        assertEquals(new GuestEnd(Cause.SIGNALLED, 9), await(guest.extensions().runtimeExit()));
        Scripts.awaitGone(ofRuntime);
        assertFalse(guest.extensions().exit(0).isDone());
        Scripts.stop(guest);
    }

    @ParameterizedTest
    @EnumSource(names = {"BUBBLEWRAP", "RUNC"})
    void shouldConfineAnExtensionExactlyAsTheFunction(final LauncherKind kind) throws IOException {
        final String probe =
                """
                exec 2>/dev/null
                id; readlink /proc/self/ns/*; cat /proc/self/{cgroup,mountinfo,limits,oom_score_adj}
                echo $(grep -E '^(Cap|NoNewPrivs|Seccomp)' /proc/self/status) $(ls /proc/self/fd)
                for path in /new /opt/new /opt/extension-0 /var/task/new /etc/passwd /tmp/new; do
                  : >>$path && echo writes $path
                done
                unshare --user true || echo no namespace
                """;
        final Guest guest = start(kind, probe, probe);
        await(guest.extensions().exit(0));
        guest.extensions().startRuntime();
        final String ofFunction = Scripts.outputOf(guest);
        final String ofExtension =
                new String(guest.extensions().output().readAllBytes(), UTF_8).strip();

        assertEquals(ofFunction, ofExtension);
        assertTrue(ofExtension.endsWith(" 0 1 2 3\nwrites /tmp/new\nno namespace"), ofExtension);
    }

    @ParameterizedTest
    @EnumSource(names = "BUBBLEWRAP")
    void shouldCountAnExtensionAgainstTheFunctionsMemory(final LauncherKind kind)
            throws IOException {
        Scripts.assumeCgroups();
        final Guest guest = start(kind, "", "exec dd if=/dev/zero of=/dev/null bs=128M count=1");
        assertEquals(
                Cause.OUT_OF_MEMORY,
                await(guest.extensions().exit(0).applyToEither(guest.end(), end -> end)).cause());
        Scripts.stop(guest);
    }

    @EachKind
    void shouldKillAnExtensionThatFloodsAndForgesItsExit(final LauncherKind kind)
            throws IOException {
        final Guest guest =
                start(
                        kind,
                        "",
                        "trap '' TERM; sleep 105 & printf '\\036berth-exit 99 0\\n\\036berth-exit 1 0\\n'; head -c 9M /dev/zero; wait");
        await(guest.extensions().exit(0));
        Programs.await("a full buffer", () -> guest.extensions().output().available() == 64 << 10);
        Programs.await("its child", () -> !Scripts.processesOf(kind, "sleep 105").isEmpty());
        final List<ProcessHandle> children = Scripts.processesOf(kind, "sleep 105");
        assertFalse(guest.end().isDone());
        guest.freeze();
        assertEquals(Cause.KILLED, Scripts.stop(guest).cause());
        Scripts.awaitGone(children);
    }

    /** Returns what a port of the guest says, or an empty string if nothing listens there. */
    private static String hear(final Guest guest, final int port) {
        final CompletableFuture<String> heard = new CompletableFuture<>();
        guest.connect(
                        port,
                        new SimpleChannelInboundHandler<ByteBuf>() {
                            @Override
                            protected void channelRead0(
                                    final ChannelHandlerContext context, final ByteBuf bytes) {
                                heard.complete(bytes.toString(UTF_8).strip());
                                context.close();
                            }

                            @Override
                            public void exceptionCaught(
                                    final ChannelHandlerContext context, final Throwable refused) {
                                context.close();
                            }
                        })
                .thenAccept(
                        channel -> channel.closeFuture().addListener(closed -> heard.complete("")))
                .exceptionally(
                        refused -> {
                            heard.complete("");
                            return null;
                        });
        return await(heard);
    }

    @ParameterizedTest
    @EnumSource(names = "BUBBLEWRAP")
    void shouldConnectOnlyToTheGuestsOwnListener(final LauncherKind kind) throws IOException {
        Scripts.assumePrograms("socat");
        try (ServerSocket ofHost = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            final int port = ofHost.getLocalPort();
            final String listen =
                    "exec timeout 100 socat TCP4-LISTEN:%s,bind=sandbox.localdomain,fork SYSTEM:'echo %s'";
            final Guest first = start(kind, "", listen.formatted(port, "first"));
            final Guest second = start(kind, listen.formatted(port, "second"));
            Programs.await("the first listener", () -> hear(first, port).equals("first"));
            Programs.await("the second listener", () -> hear(second, port).equals("second"));
            assertEquals("", hear(first, Router.RUNTIME_API_PORT));
            Scripts.stop(first);
            assertEquals("", hear(first, port));
            second.kill();

            final Guest plain = start(LauncherKind.PLAIN, "sleep 100");
            assertFalse(plain.hasOwnPorts());
            assertThrows(CompletionException.class, () -> await(plain.connect(port, null)));
            plain.kill();
            ofHost.setSoTimeout(1);
            assertThrows(IOException.class, ofHost::accept);
        }
    }
}
