package io.berth.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Pattern;

/** A real registry on loopback, with a login and, unless it is plain, a certificate of its own. */
public final class LoopbackRegistry implements AutoCloseable {
    private static final String USER = "tester";
    private static final String PASSWORD = "open:sesame";
    private static final Pattern LISTENING =
            Pattern.compile("listening on (127\\.0\\.0\\.1:\\d+)\\D");
    private static final String SETTINGS =
            """
            version: 0.1
            storage: {filesystem: {rootdirectory: data}}
            auth: {htpasswd: {realm: test, path: users}}
            http:
              addr: 127.0.0.1:0
            """;

    private final Path directory;
    private final boolean hasTls;
    private final Process process;

    private LoopbackRegistry(final Path parent, final boolean hasTls) throws IOException {
        this.hasTls = hasTls;
        directory =
                Files.createTempDirectory(Files.createDirectories(parent), "registry")
                        .toAbsolutePath();
        Files.createDirectory(ca().getParent());
        Program.of("htpasswd -cbB -C 4 users", USER, PASSWORD).in(directory).ok();
        Program.of(
                        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=registry -addext subjectAltName=IP:127.0.0.1 -keyout key.pem -out",
                        ca())
                .in(directory)
                .ok();
        Files.writeString(
                directory.resolve("settings.yml"),
                SETTINGS + (hasTls ? "  tls: {certificate: certs/ca.crt, key: key.pem}\n" : ""));
        process =
                new ProcessBuilder("docker-registry", "serve", "settings.yml")
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
        try {
            Eventually.await(
                    Duration.ofMinutes(1), this::log, () -> LISTENING.matcher(log()).find());
            Files.writeString(
                    logins(),
                    "{\"auths\": {\"%s\": {\"auth\": \"%s\"}}}"
                            .formatted(
                                    host(),
                                    Base64.getEncoder()
                                            .encodeToString(
                                                    (USER + ":" + PASSWORD).getBytes(UTF_8))));
        } catch (final IOException | AssertionError failure) {
            close();
            throw failure;
        }
    }

    public static boolean isInstalled() {
        return Program.isInstalled("docker-registry", "htpasswd", "openssl", "skopeo");
    }

    public static LoopbackRegistry start(final Path directory) throws IOException {
        return new LoopbackRegistry(directory, true);
    }

    public static LoopbackRegistry startPlain(final Path directory) throws IOException {
        return new LoopbackRegistry(directory, false);
    }

    /** Returns the address and the port. */
    public String host() {
        return LISTENING.matcher(log()).results().findFirst().orElseThrow().group(1);
    }

    public Path ca() {
        return directory.resolve("certs/ca.crt");
    }

    /** Returns a {@code config.json} with the login. */
    public Path logins() {
        return directory.resolve("config.json");
    }

    /** Returns the variables of a user who has logged in and trusts the certificate. */
    public Map<String, String> userEnvironment() throws IOException {
        Files.write(
                Files.createDirectories(directory.resolve("certs.d/" + host())).resolve("ca.crt"),
                Files.readAllBytes(ca()));
        return Map.of(
                "DOCKER_CONFIG",
                directory.toString(),
                "XDG_CONFIG_HOME",
                directory.toString(),
                "XDG_RUNTIME_DIR",
                directory.toString());
    }

    /** Pushes the only image of an OCI layout with these options of skopeo, and returns its URI. */
    public String push(final Path layout, final String name, final String... options)
            throws IOException {
        final String uri = host() + "/" + name;
        Program.of(
                        "skopeo --insecure-policy copy --authfile config.json --dest-cert-dir certs --dest-tls-verify="
                                + hasTls
                                + " "
                                + String.join(" ", options),
                        "oci:" + layout.toAbsolutePath(),
                        "docker://" + uri)
                .in(directory)
                .ok();
        return uri;
    }

    /** Returns the registry's output, which lists the requests. */
    public String log() {
        try {
            return Files.readString(directory.resolve("log"));
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
