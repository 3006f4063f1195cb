package io.berth.manifest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.code.BadCode;
import io.berth.code.RuntimeLabels;
import io.berth.code.StoredDocument;
import io.berth.json.Json;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ManifestTest {
    private static final String ZEROS = "0".repeat(64);

    @Test
    void shouldKeepItsStoredFormAndItsSecrets() throws IOException {
        final Manifest manifest = manifest("shop", ZEROS);

        assertEquals(
                ("{'tenant':'shop','runtime':'python','archive':'"
                                + ZEROS
                                + "','archiveBytes':'1','handler':'app.handler','environment.TOKEN':'s\u00e9cret\\n\\'','attributes.role':'r','legacy':'false'}")
                        .replace('\'', '"'),
                new String(manifest.toBytes(), StandardCharsets.UTF_8));
        assertEquals(manifest, Manifest.parse(manifest.toBytes()));
        assertFalse(manifest.toString().contains("cret"));
    }

    @Test
    void shouldKeepEveryOptionAndNameTheZipsOfLayers() throws IOException {
        final List<Layer> layers =
                IntStream.rangeClosed(1, 5)
                        .mapToObj(i -> new Layer("l" + i, i, ("" + i).repeat(64), 10 + i, 20 + i))
                        .toList();
        final Manifest manifest =
                manifest("shop", ZEROS)
                        .with(
                                new SandboxOptions(
                                        "python3.12",
                                        "arm64",
                                        2048,
                                        new LogSettings(true, "WARN", "DEBUG", "g"),
                                        layers));

        assertEquals(manifest, Manifest.parse(manifest.toBytes()));
        assertEquals(
                Stream.concat(Stream.of(ZEROS), layers.stream().map(Layer::archive)).toList(),
                StoredDocument.archivesIn(manifest.toBytes()));
    }

    @Test
    void shouldRefuseAnEnvironmentThatNoProcessCanHave() {
        for (final Map<String, String> wrong :
                List.of(
                        Map.of("A=B", ""),
                        Map.of("", ""),
                        Map.of("A", "\0"),
                        Map.of("A", "x".repeat(32 << 10)))) {
            assertThrows(
                    BadCode.class,
                    () -> new Manifest("t", FunctionRuntime.NODE, ZEROS, 1, "", wrong, Map.of()));
        }
    }

    @Test
    void shouldKnowRuntimesByTheNamesOfLambda() {
        assertEquals(
                List.of("python", "node", "node", "java", "provided"),
                Stream.of("Python3.12", "nodejs22.x", "Node.js", " java21", "provided.al2023")
                        .map(name -> FunctionRuntime.parse(name).text())
                        .toList());
        assertThrows(BadCode.class, () -> FunctionRuntime.parse("javascript"));
    }

    @Test
    void shouldKeepNothingOfTheDocumentsThatANodeHasRead() {
        final long before = liveHeap();
        for (int i = 0; i < 1_000; i++) {
            final String document = "{\"" + i + "n".repeat(40_000) + "\":1}";
            assertTrue(
                    StoredDocument.archivesIn(document.getBytes(StandardCharsets.UTF_8)).isEmpty());
        }
        assertTrue(liveHeap() - before < 20 << 20);
    }

    @Test
    void shouldShowTheBalancerItsSizeAndItsTenantIsolation() {
        final ObjectNode fields = Json.object();
        FunctionSetting.TENANT_ISOLATION.set(fields, FunctionSetting.PER_TENANT);
        final Map<String, String> attributes = Map.of(FunctionSetting.ATTRIBUTE, fields.toString());
        final byte[] isolated =
                new Manifest("t", FunctionRuntime.NODE, ZEROS, 7, "", Map.of(), attributes)
                        .toBytes();

        assertEquals("7", StoredDocument.fields(isolated).get(StoredDocument.ARCHIVE_BYTES));
        assertTrue(StoredDocument.isolatesTenantIds(isolated));
        assertFalse(StoredDocument.isolatesTenantIds(manifest("shop", ZEROS).toBytes()));
    }

    @Test
    void shouldHaveOnlyRuntimesWhoseLabelsTheBalancerKnows() {
        for (final FunctionRuntime runtime : FunctionRuntime.values()) {
            assertTrue(RuntimeLabels.isAutomatic(runtime.label()), runtime::label);
        }
    }

    private static long liveHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    static Manifest manifest(final String tenant, final String archive) {
        return new Manifest(
                tenant,
                FunctionRuntime.PYTHON,
                archive,
                1,
                "app.handler",
                Map.of("TOKEN", "s\u00e9cret\n\""),
                Map.of("role", "r"));
    }
}
