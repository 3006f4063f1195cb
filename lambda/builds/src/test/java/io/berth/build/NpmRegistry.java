package io.berth.build;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.berth.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** A registry on loopback. Each package exports its name and version, and those that it loads. */
final class NpmRegistry implements AutoCloseable {
    final AtomicInteger requests = new AtomicInteger();

    private final Map<String, byte[]> files = new ConcurrentHashMap<>();
    private final HttpServer server;
    private final String url;

    NpmRegistry(final Project project) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    requests.incrementAndGet();
                    final byte[] body = files.get(exchange.getRequestURI().getPath());
                    exchange.getResponseHeaders().set("Content-Type", "application/json");
                    exchange.sendResponseHeaders(body == null ? 404 : 200, 0);
                    exchange.getResponseBody().write(body == null ? "{}".getBytes() : body);
                    exchange.close();
                });
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
        project.environment.put("npm_config_registry", url);
        project.environment.put("npm_config_update_notifier", "false");
        project.environment.put("npm_config_audit", "false");
        project.environment.put("YARN_REGISTRY", url);
        // For root, Yarn ignores HOME and would keep the packages of an earlier test.
        project.environment.put("YARN_CACHE_FOLDER", project.environment.get("HOME") + "/yarn");
        project.environment.put("YARN_DISABLE_SELF_UPDATE_CHECK", "true");
    }

    void publish(final String name, final String version, final Map<String, String> dependencies)
            throws IOException, NoSuchAlgorithmException {
        publish(name, version, dependencies, "{}");
    }

    /** {@code fields} is a JSON object with further fields of the manifest, in single quotes. */
    void publish(
            final String name,
            final String version,
            final Map<String, String> dependencies,
            final String fields)
            throws IOException, NoSuchAlgorithmException {
        final ObjectNode manifest =
                Json.objectOf(fields.replace('\'', '"').getBytes(StandardCharsets.UTF_8))
                        .put("name", name)
                        .put("version", version);
        final StringBuilder code = new StringBuilder("module.exports = '" + name + version + "'");
        final ObjectNode needed = manifest.putObject("dependencies");
        dependencies.forEach(needed::put);
        dependencies.keySet().forEach(one -> code.append(" + '>' + require('" + one + "')"));
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(new GZIPOutputStream(bytes))) {
            add(tar, "package.json", manifest.toString());
            add(tar, "index.js", code.toString());
        }
        final String path = "/%s/-/%1$s-%s.tgz".formatted(name, version);
        files.put(path, bytes.toByteArray());
        final byte[] digest = MessageDigest.getInstance("SHA-512").digest(bytes.toByteArray());
        manifest.putObject("dist")
                .put("tarball", url + path)
                .put("integrity", "sha512-" + Base64.getEncoder().encodeToString(digest));
        final ObjectNode all = Json.objectOf(files.getOrDefault('/' + name, new byte[0]));
        all.put("name", name).putObject("dist-tags").put("latest", version);
        all.withObjectProperty("versions").set(version, manifest);
        files.put('/' + name, Json.bytes(all));
    }

    private static void add(final TarArchiveOutputStream tar, final String name, final String text)
            throws IOException {
        final byte[] content = text.getBytes(StandardCharsets.UTF_8);
        final TarArchiveEntry entry = new TarArchiveEntry("package/" + name);
        entry.setSize(content.length);
        tar.putArchiveEntry(entry);
        tar.write(content);
        tar.closeArchiveEntry();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
