package io.berth.worker.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.protocol.SandboxKind;
import io.berth.testing.Eventually;
import io.berth.testing.Program;
import io.berth.worker.protocol.Decoded;
import io.berth.worker.protocol.Peers;
import io.berth.worker.protocol.SandboxListener;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A function that calls System.exit, in a process that it may end. */
class ExitingFunctionTest {
    private static final String SOURCE =
            """
            package example;
            public class Exits implements io.berth.worker.function.FunctionHandler {
                public byte[] handle(byte[] p, io.berth.worker.function.InvocationContext c) {
                    System.exit(0);
                    return p;
                }
            }
            """;

    @TempDir private Path directory;

    @Test
    void shouldEndTheRunAndNameTheFunctionThatEndsTheProcess() throws Exception {
        JarMaker.jar(directory, "Exits", SOURCE);
        assertEquals(
                List.of(
                        "function exits called System.exit, which stops this worker",
                        "10 false the function called System.exit, which ended its worker",
                        "stopped"),
                Program.java(Host.class.getName(), directory)
                        .mergingStreams()
                        .run()
                        .exits(Host.CODE)
                        .out()
                        .lines()
                        .toList());
    }

    /** Stands for a worker. */
    static final class Host implements SandboxListener {
        static final int CODE = 17;

        private final CountDownLatch gone = new CountDownLatch(1);

        public static void main(final String[] args) {
            final Host host = new Host();
            final SandboxHost sandboxes =
                    new SandboxHost(
                            SystemNanoClock.INSTANCE,
                            Path.of(args[0]),
                            System.out::println,
                            () -> {},
                            null,
                            null);
            Runtime.getRuntime().addShutdownHook(new Thread(host::onShutdown));
            sandboxes.startSandbox(
                    Decoded.startCommand(
                            1,
                            9,
                            3,
                            1_000,
                            0,
                            64,
                            1,
                            SandboxKind.HANDLER,
                            "exits",
                            "Exits.jar#example.Exits"));
            Peers.begin(sandboxes, 1, 10, 110, 60_000_000_000L, new byte[1]);
            Eventually.await(
                    Duration.ofSeconds(60),
                    () -> "the end of the sandbox",
                    () -> sandboxes.poll(System.nanoTime(), host),
                    () -> host.gone.getCount() == 0);
        }

        private void onShutdown() {
            final boolean byFunction = SandboxHost.haveFunctionsExited();
            try {
                final boolean inTime = gone.await(20, TimeUnit.SECONDS);
                Runtime.getRuntime().halt(byFunction && inTime ? CODE : 1);
            } catch (final InterruptedException ex) {
                Runtime.getRuntime().halt(1);
            }
        }

        @Override
        public void onSandboxStarted(final long nowNs, final long sandboxId) {}

        @Override
        public void onSandboxStartFailed(final long nowNs, final long sandboxId) {
            System.out.println("start failed");
            gone.countDown();
        }

        @Override
        public void onSandboxStopped(final long nowNs, final long sandboxId) {
            System.out.println("stopped");
            gone.countDown();
        }

        @Override
        public void onRunEnded(
                final long nowNs,
                final long sandboxId,
                final int sandboxSlot,
                final long token,
                final boolean returned,
                final byte[] result) {
            System.out.println(
                    token + " " + returned + " " + new String(result, StandardCharsets.UTF_8));
        }
    }
}
