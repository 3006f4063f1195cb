package io.berth.worker.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.warmup.CallWarmUp;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.isolation.MicroVmSettings;
import io.berth.wire.KeyFile;
import io.berth.wire.MicroVms;
import io.berth.worker.WorkerContext;
import io.berth.worker.WorkerInternals;
import io.berth.worker.protocol.WorkerSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A worker that finds the platform on its class path. */
@Timeout(60)
class LambdaWorkerTest {
    private final Properties file = new Properties();

    @BeforeEach
    void fillIn(@TempDir final Path dir) {
        final Path keys = dir.resolve("worker.keys");
        KeyFile.write(keys, List.of(KeyFile.Entry.random("worker-0", 1)));
        file.setProperty("berth.worker.name", "worker-0");
        file.setProperty("berth.worker.endpoint", "127.0.0.1:20210");
        file.setProperty("berth.cluster.ingress", "0=localhost:20110");
        file.setProperty("berth.keys.file", keys.toString());
    }

    private WorkerContext conclude() {
        return WorkerInternals.conclude(new ProcessProperties(file, Map.of(), new Properties()));
    }

    @Test
    void shouldOfferMicroVmsOnlyByItsLauncherAndNeverByALabel() {
        file.setProperty("berth.worker.labels", "isolation=microvm");
        assertEquals(0, conclude().settings().guestOverheadMb());
        file.setProperty("berth.worker.labels", MicroVms.LABEL);
        assertThrows(ConfigurationException.class, this::conclude);
    }

    @Test
    void shouldOfferNoMoreMemoryThanItsMicroVmsAndSparesLeave() {
        file.setProperty("berth.worker.isolation", "microvm");
        final WorkerSettings offer = conclude().settings();
        final int sparesMb = 2 * MicroVmSettings.overheadMb(128);
        int mostMb = 0;

        for (int functionMb = 128; functionMb <= 4_096; functionMb++) {
            final int sandboxes = offer.memoryMb() / (functionMb + offer.guestOverheadMb());
            mostMb =
                    Math.max(
                            mostMb,
                            sparesMb
                                    + sandboxes
                                            * (functionMb
                                                    + MicroVmSettings.overheadMb(functionMb)));
        }

        assertTrue(mostMb > 4_000 && mostMb <= 4_096, mostMb + " MB");
    }

    @Test
    void shouldRefuseMemoryThatHoldsNoMicroVm() {
        file.setProperty("berth.worker.isolation", "microvm");
        file.setProperty("berth.worker.memory.mb", "512");
        final String message =
                assertThrows(ConfigurationException.class, this::conclude).getMessage();
        assertTrue(
                message.startsWith("berth.worker.memory.mb=512")
                        && message.endsWith("berth.worker.microvm.spares"),
                message);

        file.setProperty("berth.worker.microvm.spares", "0");
        assertTrue(conclude().settings().guestOverheadMb() > 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWarmUpThroughTheRuntimeApiAndEndItsThreads(final boolean isShared) throws Exception {
        final List<Thread> threads;
        try (CallWarmUp.CallPath path = WorkerInternals.callPath(conclude(), isShared)) {
            for (int slice = 0; slice < 5; slice++) {
                assertTrue(path.callFor(TimeUnit.MILLISECONDS.toNanos(150)) > 0);
            }
            threads =
                    Thread.getAllStackTraces().keySet().stream()
                            .filter(thread -> thread.getName().startsWith("berth-warm-up"))
                            .toList();
        }

        assertEquals(4, threads.size());
        for (final Thread thread : threads) {
            thread.join();
        }
    }
}
