package io.berth.worker.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import io.berth.kernel.CpuTime;
import io.berth.kernel.LauncherCpu;
import io.berth.testing.Eventually;
import io.berth.worker.protocol.LoadListener;
import io.berth.worker.protocol.SandboxListener;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test's thread plays the protocol's thread. */
@Timeout(60)
class LoadMeterTest implements LoadListener, ProcessHost {
    private final List<String> heard = new ArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final Semaphore wakeUps = new Semaphore(0);
    private final LoadMeter meter =
            LoadMeter.start(new LoadSettings(1_500, 700), this, wakeUps::release, log::add);
    private volatile String fault;
    private volatile Thread reader;

    private record Busy(Supplier<CpuTime> time) implements Metered {
        @Override
        public boolean isActive() {
            return true;
        }

        @Override
        public CpuTime cpuTime() {
            return time.get();
        }
    }

    @AfterEach
    void close() {
        meter.close();
    }

    @Test
    void shouldReadOnItsOwnThreadAndEndEachRoundWithTheHost() {
        meter.watch(
                7,
                new Busy(
                        () -> {
                            reader = Thread.currentThread();
                            return new CpuTime(5, 3);
                        }));
        pollUntil("7 used 5+3 to start");
        assertEquals(
                List.of("7 used 5+3 to start", "1500 cores of speed 700"),
                heard.subList(heard.size() - 2, heard.size()));
        assertNotSame(Thread.currentThread(), reader);
    }

    @Test
    void shouldReportNothingOfASandboxAfterItsStop() throws InterruptedException {
        final Semaphore readings = new Semaphore(0);
        meter.watch(
                7,
                new Busy(
                        () -> {
                            readings.release();
                            return new CpuTime(5, 3);
                        }));
        while (!readings.tryAcquire()) {
            wakeUps.acquire();
            if (readings.availablePermits() == 0) {
                meter.poll(System.nanoTime(), this);
            }
        }
        meter.onGone(7);
        heard.clear();
        pollUntil("1500 cores of speed 700");
        assertEquals(List.of("1500 cores of speed 700"), heard);
    }

    @Test
    void shouldContinueAndWarnOnceIfAReadingThrows() {
        final Semaphore failures = new Semaphore(2);
        meter.watch(
                7,
                new Busy(
                        () -> {
                            if (failures.tryAcquire()) {
                                throw new IllegalStateException("odd");
                            }
                            return new CpuTime(5, 3);
                        }));
        pollUntil("7 used 5+3 to start");
        assertEquals(1, log.size(), log::toString);
    }

    @Test
    void shouldReportEachChangeOfTheFaultOnceAndImmediately() {
        for (final String now : new String[] {null, "full", "read-only", null, null}) {
            fault = now;
            meter.poll(System.nanoTime(), this);
        }
        heard.removeIf(line -> !line.startsWith("faulty"));
        assertEquals(List.of("faulty true", "faulty false"), heard);
    }

    @Test
    void shouldPassOnEveryMethodOfASandboxListener() throws NoSuchMethodException {
        for (final Method method : SandboxListener.class.getMethods()) {
            assertNotEquals(
                    SandboxListener.class,
                    LoadMeter.MeteredListener.class
                            .getMethod(method.getName(), method.getParameterTypes())
                            .getDeclaringClass(),
                    method::toString);
        }
    }

    private void pollUntil(final String line) {
        Eventually.await(
                Duration.ofSeconds(30),
                () -> line + " in " + heard,
                () -> meter.poll(System.nanoTime(), this),
                () -> heard.contains(line));
    }

    @Override
    public void onSandboxCpu(
            final long sandboxId, final long cpuNs, final long waitNs, final boolean isStart) {
        heard.add(sandboxId + " used " + cpuNs + "+" + waitNs + (isStart ? " to start" : ""));
    }

    @Override
    public void onHostCpu(
            final long nowNs,
            final int cores,
            final int available,
            final int idle,
            final int speed) {
        heard.add(cores + " cores of speed " + speed);
    }

    @Override
    public void onHostFault(final boolean isFaulty) {
        heard.add("faulty " + isFaulty);
    }

    @Override
    public LauncherCpu cpuTime() {
        return LauncherCpu.ZERO;
    }

    @Override
    public String fault() {
        return fault;
    }
}
