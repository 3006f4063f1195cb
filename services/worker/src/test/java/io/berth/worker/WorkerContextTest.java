package io.berth.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.errors.Errors;
import io.berth.wire.KeyFile;
import io.berth.worker.load.LoadSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerContextTest {
    @TempDir private Path dir;
    private final Properties file = new Properties();
    private final Map<String, String> environment = new HashMap<>();
    private final Properties system = new Properties();

    @BeforeEach
    void fillIn() {
        final Path keys = dir.resolve("worker.keys");
        KeyFile.write(keys, List.of(KeyFile.Entry.random("worker-0", 1)));
        file.setProperty("berth.worker.name", "worker-0");
        file.setProperty("berth.worker.endpoint", "127.0.0.1:20210");
        file.setProperty("berth.cluster.ingress", "0=localhost:20110");
        file.setProperty("berth.keys.file", keys.toString());
    }

    private WorkerContext conclude() {
        return WorkerContext.conclude(new ProcessProperties(file, environment, system));
    }

    @Test
    void shouldUseDefaultsForWhatIsNotSet() {
        final WorkerContext context = conclude();
        assertEquals("worker-0", context.settings().name());
        assertEquals("127.0.0.1", context.endpoint().host());
        assertEquals(20210, context.endpoint().port());
        assertEquals(4_096, context.settings().memoryMb());
        assertEquals(10_000_000_000L, context.settings().drainNs());
        assertEquals(-1, context.minShmBytes());
        assertFalse(context.spins());
        assertTrue(context.aeronDir().endsWith("berth-worker-worker-0"));
    }

    @Test
    void shouldLetTheEnvironmentOverrideTheFileAndSystemPropertiesBoth() {
        file.setProperty("berth.worker.zone", "1");
        assertEquals(1, conclude().settings().zone());
        environment.put("BERTH_WORKER_ZONE", "2");
        assertEquals(2, conclude().settings().zone());
        system.setProperty("berth.worker.zone", "3");
        assertEquals(3, conclude().settings().zone());
    }

    @Test
    void shouldOfferNoRuntimesAndNameThePackageThatHasTheirSettings() {
        file.setProperty("berth.worker.isolation", "bubblewrap");
        file.setProperty("berth.worker.spares", "1");
        final ProcessProperties properties = new ProcessProperties(file, environment, system);

        assertEquals(List.of(), WorkerContext.conclude(properties).settings().labelsWithRuntimes());
        assertEquals(
                List.of(
                        Errors.needsPlatform(
                                "setting berth.worker.isolation, berth.worker.spares")),
                List.copyOf(properties.warnings()));
    }

    @Test
    void shouldTakeCoresAndSpeedInPlaceOfMeasurements() {
        assertEquals(LoadSettings.MEASURED, conclude().load());
        file.setProperty("berth.worker.cores", "1.5");
        file.setProperty("berth.worker.speed", "2000");
        assertEquals(new LoadSettings(1_500, 2_000), conclude().load());
        for (final String bad : List.of("0", "0.001", "-1", "1,5", "NaN", "4097", "1e3")) {
            file.setProperty("berth.worker.cores", bad);
            assertEquals(
                    "berth.worker.cores="
                            + bad
                            + " is not allowed: expected a number from 0.01 to 4096, such as 4 or 1.5",
                    assertThrows(ConfigurationException.class, this::conclude).getMessage());
        }
    }

    @Test
    void shouldTakeLabelsWithOrWithoutSpacesAfterTheCommas() {
        assertEquals("", conclude().settings().labels());
        file.setProperty("berth.worker.labels", "gpu, disk=ssd");
        assertEquals("gpu,disk=ssd", conclude().settings().labels());
    }

    @Test
    void shouldUseNoMoreSandboxesThanACellTakesOfAWorker() {
        file.setProperty("berth.worker.max.sandboxes", "100000");
        final ProcessProperties properties = new ProcessProperties(file, environment, system);
        assertEquals(65_536, WorkerContext.conclude(properties).settings().maxSandboxes());
        assertEquals(
                List.of(
                        "berth.worker.max.sandboxes=100000: a cluster allows at most 65536 sandboxes per"
                                + " worker, so that limit applies"),
                List.copyOf(properties.warnings()));
    }

    @Test
    void shouldTellAnotherAddressThanItBinds() {
        file.setProperty("berth.worker.endpoint", "203.0.113.9:20210");
        file.setProperty("berth.worker.bind", "10.0.0.5");
        final WorkerContext context = conclude();
        assertEquals("203.0.113.9:20210", context.settings().endpoint());
        assertEquals("10.0.0.5:20210", context.endpoint().bound());
        assertEquals("10.0.0.5", context.endpoint().home());
    }

    @ParameterizedTest
    @CsvSource({"0.0.0.0,127.0.0.1,127.0.0.1", "[::],[::1],[0:0:0:0:0:0:0:1]"})
    void shouldTellAnAddressThatCanBeReachedWhereItBindsAll(
            final String any, final String node, final String reachable) {
        file.setProperty("berth.worker.endpoint", any + ":20210");
        file.setProperty("berth.cluster.ingress", node + ":20110");
        final ProcessProperties properties = new ProcessProperties(file, environment, system);
        final WorkerContext context = WorkerContext.conclude(properties);
        assertEquals(any + ":20210", context.endpoint().bound());
        assertEquals(reachable + ":20210", context.settings().endpoint());
        assertEquals(
                List.of(
                        "berth.worker.endpoint="
                                + any
                                + ":20210 is an address that no caller can reach; advertising "
                                + reachable
                                + ":20210 instead: set that or another address of this host, and"
                                + " berth.worker.bind="
                                + any),
                List.copyOf(properties.warnings()));
    }

    @Test
    void shouldTakeAnIpv6Literal() {
        file.setProperty("berth.worker.endpoint", "[::1]:20210");
        assertEquals("[::1]", conclude().endpoint().host());
    }

    @ParameterizedTest
    @CsvSource({
        "berth.worker.name,,is missing",
        "berth.worker.name,two words,without white space",
        "berth.worker.endpoint,,is missing",
        "berth.worker.endpoint,localhost:20210,an IP literal",
        "berth.worker.endpoint,256.0.0.1:20210,an IP literal",
        "berth.worker.endpoint,127.0.0.1:65535,a port from 1 to 65534",
        "berth.worker.bind,localhost,an IP literal",
        "berth.cluster.ingress,,is missing",
        "berth.cluster.ingress,localhost,host:port",
        "berth.cluster.ingress,0=localhost:99999,host:port",
        "berth.keys.file,,is missing",
        "berth.keys.file,/no/such/file,does not exist",
        "berth.worker.zone,64,0 to 63",
        "berth.worker.labels,GPU,at most 16 labels",
        "berth.worker.labels,'a,,b',at most 16 labels",
        "berth.worker.memory.mb,lots,a whole number",
        "berth.worker.drain,10,a duration",
        "berth.worker.result.budget,5g,1m to 4g",
        "berth.worker.result.budget,1t,1m to 4g",
        "berth.worker.code.dir,/no/such/directory,a directory",
        "berth.worker.memory,1,is not a known key",
        "berth.cluster.ingres,1,is not a known key"
    })
    void shouldNameTheKeyAndWhatIsAllowedInOneLine(
            final String key, final String value, final String expected) {
        if (value == null) {
            file.remove(key);
        } else {
            file.setProperty(key, value);
        }
        final ConfigurationException failure =
                assertThrows(ConfigurationException.class, this::conclude);
        assertTrue(failure.getMessage().contains(key), failure.getMessage());
        assertTrue(failure.getMessage().contains(expected), failure.getMessage());
        assertEquals(1, failure.getMessage().lines().count());
    }

    @Test
    void shouldSayWhichWorkerHasNoKey() {
        file.setProperty("berth.worker.name", "worker-9");
        assertTrue(
                assertThrows(ConfigurationException.class, this::conclude)
                        .getMessage()
                        .endsWith("holds no key of worker worker-9"));
    }

    @Test
    void shouldSayThatTheFileIsMissingWithTheExitCodeOfAConfiguration() {
        final Path missing = dir.resolve("missing.properties");
        final WorkerStartException failure =
                assertThrows(WorkerStartException.class, () -> WorkerContext.load(missing));
        assertEquals("configuration file " + missing + " does not exist", failure.getMessage());
        assertEquals(WorkerStartException.CONFIGURATION, failure.exitCode());
    }
}
