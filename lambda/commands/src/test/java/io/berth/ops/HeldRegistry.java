package io.berth.ops;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.image.RegistrySettings;
import io.berth.json.Json;
import io.berth.storage.Sha256;
import io.berth.testing.HttpServers;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * A registry whose layers a test can hold back. Each image has one layer, with one empty file that
 * is named after its tag.
 */
final class HeldRegistry implements AutoCloseable {
    private static final String OCI = "application/vnd.oci.image.";

    /** The content for each tag and digest. */
    private final Map<String, byte[]> files = new ConcurrentHashMap<>();

    private final Set<String> layers = ConcurrentHashMap.newKeySet();
    private final HttpServer server = HttpServers.bind(new InetSocketAddress("127.0.0.1", 0));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    final AtomicInteger layerRequests = new AtomicInteger();
    volatile boolean damagesLayers;

    HeldRegistry() throws IOException {
        server.setExecutor(threads);
        server.createContext("/v2/", this::serve);
        server.start();
    }

    RegistrySettings settings() {
        return new RegistrySettings(
                RegistrySettings.rules("", "http://" + uri("").split("/")[0]),
                List.of(),
                List.of(),
                null);
    }

    String uri(final String tag) {
        return "127.0.0.1:" + server.getAddress().getPort() + "/app:" + tag;
    }

    String digest(final String tag) {
        return Sha256.of(files.get(tag));
    }

    Set<String> layers() {
        return layers;
    }

    void add(final String tag, final String architecture) throws IOException {
        final ByteArrayOutputStream layer = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(layer)) {
            tar.putArchiveEntry(new TarArchiveEntry(tag));
            tar.closeArchiveEntry();
        }
        layers.add(Sha256.of(layer.toByteArray()));
        final byte[] config =
                Json.bytes(
                        Map.of(
                                "os",
                                "linux",
                                "architecture",
                                architecture,
                                "config",
                                Map.of("Cmd", List.of("/" + tag))));
        files.put(
                tag,
                Json.bytes(
                        Map.of(
                                "schemaVersion",
                                2,
                                "mediaType",
                                OCI + "manifest.v1+json",
                                "config",
                                blob("config.v1+json", config),
                                "layers",
                                List.of(blob("layer.v1.tar", layer.toByteArray())))));
    }

    private Map<String, Object> blob(final String type, final byte[] content) {
        files.put(Sha256.of(content), content);
        return Map.of(
                "mediaType",
                OCI + type,
                "size",
                content.length,
                "digest",
                "sha256:" + Sha256.of(content));
    }

    /** Writes an image as an OCI directory with the name of its tag. */
    Path export(final String tag, final Path parent) throws IOException {
        final Path layout = parent.resolve(tag);
        final Path blobs = Files.createDirectories(layout.resolve("blobs/sha256"));
        Files.write(
                layout.resolve("oci-layout"), Json.bytes(Map.of("imageLayoutVersion", "1.0.0")));
        Files.write(
                layout.resolve("index.json"),
                Json.bytes(
                        Map.of(
                                "schemaVersion",
                                2,
                                "manifests",
                                List.of(blob("manifest.v1+json", files.get(tag))))));
        for (final byte[] content : files.values()) {
            Files.write(blobs.resolve(Sha256.of(content)), content);
        }
        return layout;
    }

    void hold() {
        gate = new CompletableFuture<>();
    }

    void release() {
        gate.complete(null);
    }

    private void serve(final HttpExchange exchange) throws IOException {
        final String name = exchange.getRequestURI().getPath().replaceFirst(".*[/:]", "");
        final byte[] content = files.getOrDefault(name, new byte[0]).clone();
        if (layers.contains(name)) {
            layerRequests.incrementAndGet();
            gate.join();
            content[content.length - 1] = (byte) (damagesLayers ? 1 : 0);
        }
        try (exchange) {
            exchange.sendResponseHeaders(content.length == 0 ? 404 : 200, content.length);
            exchange.getResponseBody().write(content);
        }
    }

    @Override
    public void close() {
        release();
        server.stop(0);
        threads.shutdownNow();
    }
}
