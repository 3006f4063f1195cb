package io.berth.ops.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.metrics.HttpAddress;
import io.berth.ops.install.HostSettings;
import io.berth.ops.install.ServiceUser;
import io.berth.registry.join.HostRole;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The services of a host, in the order in which they start. */
enum HostService {
    NODE("node", HostRole.NODE),
    EVENTS("events", HostRole.NODE),
    WORKER("worker", HostRole.WORKER),
    FRONT_END("front-end", HostRole.FRONT_END);

    private static final int TIMEOUT_MS = 5_000;

    final String kind;
    private final HostRole role;

    HostService(final String kind, final HostRole role) {
        this.kind = kind;
        this.role = role;
    }

    static List<HostService> of(final Set<HostRole> roles) {
        return Stream.of(values()).filter(service -> roles.contains(service.role)).toList();
    }

    String unit() {
        return "berth-" + kind;
    }

    Path file() {
        return ServiceUser.SETTINGS.resolve(kind + ".properties");
    }

    /** Returns a value from the service's settings file, or the default. */
    String stored(final String key, final String otherwise) {
        return Objects.toString(new HostSettings(file()).stored(key), otherwise);
    }

    /** Returns why the service is not ready, or nothing if it is. */
    Optional<String> whyNotReady() {
        String reason;
        try {
            final HttpURLConnection http =
                    (HttpURLConnection)
                            URI.create("http://" + stored(HttpAddress.KEY, "") + "/ready")
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            http.setConnectTimeout(TIMEOUT_MS);
            http.setReadTimeout(TIMEOUT_MS);
            try (InputStream in =
                    http.getResponseCode() == HttpURLConnection.HTTP_OK
                            ? http.getInputStream()
                            : http.getErrorStream()) {
                if (http.getResponseCode() == HttpURLConnection.HTTP_OK) {
                    return Optional.empty();
                }
                reason =
                        in == null
                                ? "it gave no reason"
                                : new String(in.readAllBytes(), UTF_8).strip();
            }
        } catch (final IOException ex) {
            reason = "it does not respond";
        }
        return Optional.of(
                "%s is not ready: %s (see %s)"
                        .formatted(unit(), reason, ServiceManager.logOf(this)));
    }
}
