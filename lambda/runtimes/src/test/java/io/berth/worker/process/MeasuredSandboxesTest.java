package io.berth.worker.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.manifest.FunctionRuntime;
import io.berth.worker.load.LoadMeter;
import io.berth.worker.load.LoadSettings;
import io.berth.worker.protocol.LoadListener;
import io.berth.worker.sandbox.HostDriver;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.IOException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The meter with real functions, which compute for a given amount of CPU time. */
@Tag("long")
class MeasuredSandboxesTest extends RealProcesses implements LoadListener {
    private static final long MS = 1_000_000;
    private static final String PYTHON =
            """
            import time
            def compute(seconds: float) -> None:
                end = time.process_time() + seconds
                while time.process_time() < end:
                    pass
            compute(0.4)
            def handler(event: str, context: object) -> None:
                if event == "compute":
                    compute(0.2)
                else:
                    time.sleep(0.2)
            """;

    private LoadMeter meter;
    private long startNs;
    private long callsNs;
    private int rounds;

    @BeforeAll
    void measure() {
        meter = LoadMeter.start(LoadSettings.MEASURED, processes, () -> {}, line -> {});
        driver.measureBy(meter, this);
    }

    @AfterAll
    void closeMeter() {
        meter.close();
    }

    @Test
    void shouldKeepTheStartOfAProcessApartFromItsCalls() throws IOException {
        startNs = 0;
        try (Box box = start(FunctionRuntime.PYTHON, "app.handler", "app.py", PYTHON).started()) {
            assertEquals(0, cpuMsOf(box, "sleep"), 50);
            assertTrue(startNs >= 400 * MS, () -> startNs + " ns");
            assertEquals(225, cpuMsOf(box, "compute"), 50);
        }
    }

    @Test
    void shouldMeasureEverySlotOfAHandlerInTheWorker() throws IOException {
        try (Box box = start(Probe.IN_WORKER, 2)) {
            assertEquals(0, cpuMsOf(box, "echo"), 50);
            assertEquals(225, cpuMsOf(box, "compute"), 50);
            callsNs = 0;
            box.call(1, "compute", HostDriver.TAIL).text();
            driver.await(() -> callsNs >= 200 * MS);
        }
    }

    private long cpuMsOf(final Box box, final String event) {
        callsNs = 0;
        box.call(event).text();
        final int last = rounds + 3;
        driver.await(() -> rounds >= last);
        return callsNs / MS;
    }

    @Override
    public void onSandboxCpu(
            final long sandboxId, final long cpuNs, final long waitNs, final boolean isStart) {
        startNs += isStart ? cpuNs : 0;
        callsNs += isStart ? 0 : cpuNs;
    }

    @Override
    public void onHostCpu(
            final long nowNs,
            final int cores,
            final int available,
            final int idle,
            final int speed) {
        assertTrue(0 <= idle && idle <= available && available <= cores);
        rounds++;
    }

    @Override
    public void onHostFault(final boolean isFaulty) {
        throw new AssertionError(processes.fault());
    }
}
