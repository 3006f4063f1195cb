package io.berth.worker.sandbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.protocol.SandboxKind;
import io.berth.worker.protocol.Decoded;
import io.berth.worker.protocol.Peers;
import io.berth.worker.protocol.SandboxListener;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The test's thread is the worker, which waits only for a wake-up or for the time that the host
 * asks for.
 */
@Timeout(60)
class RelayTest implements SandboxListener {
    private static final int SANDBOXES = 12;
    private static final long FOREVER_NS = TimeUnit.HOURS.toNanos(1);
    private static final byte RETURN = 0;
    private static final byte BLOCK = 1;
    private static final String SOURCE =
            """
            package example;
            public class Tiny implements io.berth.worker.function.FunctionHandler {
                private final Thread own = Thread.currentThread();
                public byte[] handle(byte[] payload, io.berth.worker.function.InvocationContext context)
                        throws Exception {
                    if (payload[0] == 1) {
                        own.join();
                    }
                    return own == Thread.currentThread() ? payload : null;
                }
            }
            """;

    private final Semaphore wakeUps = new Semaphore(0);
    private final Set<Long> alive = new HashSet<>();
    private final Set<Long> running = new HashSet<>();
    private SandboxHost host;
    private long lastToken;
    private boolean isClockStopped;

    /** Makes calls until they are compiled, and so brief enough for the relay. */
    @BeforeEach
    @Timeout(60)
    void start(@TempDir final Path directory) throws InterruptedException {
        JarMaker.jar(directory, "Tiny", SOURCE);
        host =
                new SandboxHost(
                        SystemNanoClock.INSTANCE,
                        directory,
                        line -> {},
                        wakeUps::release,
                        null,
                        null);
        for (long id = 1; id <= SANDBOXES; id++) {
            host.startSandbox(
                    Decoded.startCommand(
                            id,
                            9,
                            3,
                            1_000,
                            0,
                            64,
                            1,
                            SandboxKind.HANDLER,
                            "tiny",
                            "Tiny.jar#example.Tiny"));
        }
        await(() -> alive.size() == SANDBOXES);
        for (int relayed = 0; relayed < 200; ) {
            runAll(0);
            relayed += hasTimer() ? 1 : 0;
            await(running::isEmpty);
        }
        await(() -> !hasTimer());
        // A thread that is still spinning would find its run without being woken.
        for (final Thread thread : Thread.getAllStackTraces().keySet()) {
            while (thread.getName().startsWith("berth-sandbox-tiny")
                    && thread.getState() == Thread.State.RUNNABLE) {
                assertFalse(Thread.interrupted());
                Thread.yield();
            }
        }
    }

    @AfterEach
    @Timeout(60)
    void stop() throws InterruptedException {
        alive.forEach(host::stopSandbox);
        await(alive::isEmpty);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, SANDBOXES / 2, SANDBOXES})
    void shouldFinishTheOtherRunsWhenOneBlocks(final long blocked) throws InterruptedException {
        runAll(blocked);
        await(() -> running.size() == 1 && !hasTimer());
        assertEquals(Set.of(blocked), running);
    }

    @Test
    void shouldFinishTheOtherRunsWhenASandboxStopsBeforeItsRun() throws InterruptedException {
        runAll(0);
        host.stopSandbox(2);
        await(() -> running.isEmpty() && !alive.contains(2L) && !hasTimer());
        assertEquals(SANDBOXES - 1, alive.size());
    }

    @Test
    void shouldNeedNoTimerWhileNoHandlerBlocks() throws InterruptedException {
        isClockStopped = true;
        for (int round = 0; round < 2_000; round++) {
            runAll(0);
            if (round % 2 == 0) {
                Thread.yield();
            }
            await(running::isEmpty);
        }
        assertFalse(hasTimer());
    }

    private void runAll(final long blocked) {
        for (long id = 1; id <= SANDBOXES; id++) {
            running.add(id);
            lastToken++;
            Peers.begin(
                    host,
                    id,
                    lastToken,
                    lastToken,
                    FOREVER_NS,
                    new byte[] {id == blocked ? BLOCK : RETURN});
        }
    }

    private boolean hasTimer() {
        return host.untilDueNs(System.nanoTime(), FOREVER_NS) < FOREVER_NS;
    }

    private void await(final BooleanSupplier condition) throws InterruptedException {
        while (true) {
            wakeUps.drainPermits();
            host.poll(isClockStopped ? 0 : System.nanoTime(), this);
            final long waitNs = host.untilDueNs(System.nanoTime(), TimeUnit.SECONDS.toNanos(20));
            if (condition.getAsBoolean()) {
                return;
            }
            assertTrue(
                    wakeUps.tryAcquire(waitNs, TimeUnit.NANOSECONDS) || waitNs <= Relay.CHECK_NS,
                    () -> "nothing woke the worker; still running: " + running);
        }
    }

    @Override
    public void onSandboxStarted(final long nowNs, final long sandboxId) {
        alive.add(sandboxId);
    }

    @Override
    public void onSandboxStartFailed(final long nowNs, final long sandboxId) {
        throw new AssertionError("sandbox " + sandboxId + " did not start");
    }

    @Override
    public void onSandboxStopped(final long nowNs, final long sandboxId) {
        alive.remove(sandboxId);
        running.remove(sandboxId);
    }

    @Override
    public void onRunEnded(
            final long nowNs,
            final long sandboxId,
            final int sandboxSlot,
            final long token,
            final boolean returned,
            final byte[] result) {
        assertNotNull(result, "the handler ran on another thread");
        assertTrue(running.remove(sandboxId));
    }
}
