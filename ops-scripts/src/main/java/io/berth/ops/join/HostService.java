package io.berth.ops.join;

import io.berth.config.ProcessProperties;
import io.berth.metrics.HttpAddress;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.install.HostSettings;
import io.berth.ops.install.ServiceUser;
import io.berth.ops.local.HttpProbe;
import io.berth.registry.join.HostRole;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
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
    final HostRole role;

    HostService(final String kind, final HostRole role) {
        this.kind = kind;
        this.role = role;
    }

    /** Returns the services of these roles that this installation has. */
    static List<HostService> of(final Set<HostRole> roles) {
        return Stream.of(values())
                .filter(service -> roles.contains(service.role) && service.isInstalled())
                .toList();
    }

    boolean isInstalled() {
        return this != EVENTS || EventStoreTools.INSTALLED.isPresent();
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
        final InetSocketAddress address =
                HttpAddress.read(ProcessProperties.load(file(), Map.of(), new Properties()));
        final String response = address == null ? "" : HttpProbe.get(address, "/ready", TIMEOUT_MS);
        if (response.matches("(?s)HTTP/1\\.[01] 200 .*")) {
            return Optional.empty();
        }
        final String reason =
                response.isEmpty()
                        ? "it does not respond"
                        : response.replaceFirst("(?s).*?\r\n\r\n", "").strip();
        return Optional.of(
                "%s is not ready: %s (see %s)"
                        .formatted(unit(), reason, ServiceManager.logOf(this)));
    }
}
