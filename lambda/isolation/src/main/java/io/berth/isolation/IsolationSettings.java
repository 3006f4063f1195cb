package io.berth.isolation;

import io.berth.config.ProcessProperties;
import io.berth.config.RelaySetting;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The part of a worker's configuration that a launcher needs.
 *
 * @param nodes the nodes' ingress endpoints, unresolved.
 * @param workerPort the payload port, or 0 if there is none.
 * @param metricsPort the metrics port, or 0 if there is none.
 * @param endpoints the front end and other services that functions may reach.
 * @param allowed destinations that functions may reach, overriding all other rules.
 * @param denied destinations that functions may not reach, in addition to the cluster.
 * @param secrets files and directories that are hidden from all functions.
 */
public record IsolationSettings(
        LauncherKind kind,
        List<InetSocketAddress> nodes,
        int workerPort,
        int metricsPort,
        ServiceEndpoints endpoints,
        List<Destination> allowed,
        List<Destination> denied,
        List<Path> secrets,
        MicroVmSettings microVm) {
    public static final String KIND = "berth.worker.isolation";
    private static final Pattern ENDPOINT = Pattern.compile("(?:\\d+=)?(.*):(\\d{1,5})");

    /** Returns the settings for a launcher that belongs to no cluster. */
    public static IsolationSettings defaults() {
        return of(new ProcessProperties(new Properties(), Map.of(), new Properties()));
    }

    /**
     * Reads the settings from the properties, without accessing files or the network.
     *
     * @throws ConfigurationException with a one-line message.
     */
    public static IsolationSettings of(final ProcessProperties properties) {
        return new IsolationSettings(
                properties.choice(KIND, LauncherKind.class, LauncherKind.AUTO),
                endpoints(properties, "berth.cluster.ingress").toList(),
                port(properties, "berth.worker.endpoint"),
                port(properties, "berth.http.address"),
                ServiceEndpoints.of(properties),
                destinations(properties, "berth.worker.network.allow"),
                destinations(properties, "berth.worker.network.deny"),
                secrets(properties),
                MicroVmSettings.of(properties));
    }

    /** Includes the master key of a node on the same host. */
    private static List<Path> secrets(final ProcessProperties properties) {
        final Stream<Path> own =
                Stream.of(
                                "berth.worker.key",
                                "berth.keys.file",
                                "berth.aeron.dir",
                                "berth.worker.function.log.dir",
                                "berth.worker.history.dir")
                        .map(properties::path);
        return Stream.concat(
                        own,
                        Stream.of(
                                properties.pathOrSibling("berth.master.key", "master.key"),
                                properties.pathOrSibling("berth.metrics.token", "metrics.token"),
                                RelaySetting.read(properties)))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Returns the start of the message that the chosen launcher does not work. */
    String failurePrefix() {
        return KIND + "=" + kind + " does not work here: ";
    }

    public IsolationSettings withKind(final LauncherKind other) {
        return new IsolationSettings(
                other,
                nodes,
                workerPort,
                metricsPort,
                endpoints,
                allowed,
                denied,
                secrets,
                microVm);
    }

    private static Stream<String> items(final ProcessProperties properties, final String key) {
        return Stream.of(properties.text(key, "").split("[,;\\s]+"))
                .filter(item -> !item.isEmpty());
    }

    /** Skips malformed endpoints, which the worker's own validation rejects. */
    private static Stream<InetSocketAddress> endpoints(
            final ProcessProperties properties, final String key) {
        return endpoints(items(properties, key));
    }

    /** Returns the items that are endpoints, unresolved. */
    static Stream<InetSocketAddress> endpoints(final Stream<String> items) {
        return items.map(ENDPOINT::matcher)
                .filter(parts -> parts.matches() && Integer.parseInt(parts.group(2)) <= 0xFFFF)
                .map(
                        parts ->
                                InetSocketAddress.createUnresolved(
                                        parts.group(1), Integer.parseInt(parts.group(2))));
    }

    private static int port(final ProcessProperties properties, final String key) {
        return endpoints(properties, key)
                .mapToInt(InetSocketAddress::getPort)
                .findFirst()
                .orElse(0);
    }

    private static List<Destination> destinations(
            final ProcessProperties properties, final String key) {
        return items(properties, key)
                .map(
                        item ->
                                Destination.parse(item)
                                        .orElseThrow(
                                                () ->
                                                        ProcessProperties.bad(
                                                                key, item, Destination.FORM)))
                .toList();
    }
}
