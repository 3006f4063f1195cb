package io.berth.proof.partition;

import io.berth.errors.Failure;
import io.berth.ops.local.ProcessPlaces;
import io.berth.programs.Subprocess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A private test network on one machine: a network namespace for each "place" (a simulated host),
 * joined by a bridge. This process is on the bridge and reaches every place. {@link #close()}
 * removes everything, and {@link Leftovers} cleans up after a killed run. Only {@link #close()} is
 * thread safe.
 */
public final class NetworkNamespaces implements ProcessPlaces, AutoCloseable {
    /** The place name of this process, which is on the bridge and outside the test namespaces. */
    public static final String OUTSIDE = "outside";

    private static final int BRIDGE = 1;
    private static final int FIRST_PLACE = 2;
    private static final int MAX_PLACES = 200;

    private final RunName run = RunName.ofThisProcess();
    private final AddressRange range;
    private final Map<String, Integer> places = new LinkedHashMap<>();
    private boolean closed;

    private NetworkNamespaces(final AddressRange range, final List<String> names) {
        this.range = range;
        for (final String name : names) {
            places.put(name, FIRST_PLACE + places.size());
        }
    }

    /** Returns why this machine cannot create network namespaces, or empty if it can. */
    public static Optional<String> unavailable() {
        if (!isRoot()) {
            return Optional.of("network namespaces require root");
        }
        if (SystemCommand.find("ip").isEmpty()) {
            return Optional.of("'ip' (Debian package iproute2) is not installed");
        }
        final Optional<String> filtered = filteredBridges();
        return filtered.isPresent() ? filtered : trial();
    }

    /** Creates a namespace for each place. On failure, cleans up and throws {@link Failure}. */
    public static NetworkNamespaces create(final List<String> places) {
        if (places.isEmpty() || places.size() > MAX_PLACES) {
            throw new IllegalArgumentException("1 to " + MAX_PLACES + " places");
        }
        final AddressRange range =
                AddressRange.unused(routes(), new Random())
                        .orElseThrow(
                                () -> new Failure("no unused private address range is available"));
        final NetworkNamespaces network = new NetworkNamespaces(range, places);
        try {
            network.build();
            return network;
        } catch (final RuntimeException ex) {
            network.close();
            throw ex;
        }
    }

    /**
     * Like {@link #create}, after removing what killed runs have left, with a line for each part.
     */
    public static NetworkNamespaces createAfterCleanUp(
            final List<String> places, final Consumer<String> steps) {
        Leftovers.remove()
                .forEach(left -> steps.accept("removed a leftover of an earlier run: " + left));
        return create(places);
    }

    private void build() {
        final StringBuilder batch = new StringBuilder();
        batch.append("link add ").append(run.bridge()).append(" type bridge\n");
        batch.append("addr add ").append(range.withLength(BRIDGE)).append(" dev ");
        batch.append(run.bridge()).append('\n');
        batch.append("link set ").append(run.bridge()).append(" up\n");
        places.forEach(
                (place, index) -> {
                    final String veth = run.veth(index);
                    final String namespace = run.namespace(place);
                    batch.append("netns add ").append(namespace).append('\n');
                    batch.append("link add ")
                            .append(veth)
                            .append(" type veth peer name eth0 netns ");
                    batch.append(namespace).append('\n');
                    batch.append("link set ").append(veth).append(" master ").append(run.bridge());
                    batch.append(" up\n");
                });
        SystemCommand.mustRun(List.of("ip", "-batch", "-"), batch.toString());
        // Loopback is down in a new namespace, and a media driver may want it.
        places.forEach(
                (place, index) ->
                        SystemCommand.mustRun(
                                List.of("ip", "-n", run.namespace(place), "-batch", "-"),
                                "link set lo up\naddr add "
                                        + range.withLength(index)
                                        + " dev eth0\nlink set eth0 up\n"));
    }

    public List<String> places() {
        return List.copyOf(places.keySet());
    }

    @Override
    public String host(final String place) {
        return range.address(OUTSIDE.equals(place) ? BRIDGE : indexOf(place));
    }

    @Override
    public List<String> launcher(final String place) {
        return List.of(
                SystemCommand.find("ip").map(Path::toString).orElse("ip"),
                "netns",
                "exec",
                namespace(place));
    }

    /**
     * Returns the hosts of one of several clusters. A process runs in the place that has its name
     * after this prefix, or else {@link #OUTSIDE}.
     */
    public ProcessPlaces placesOf(final String prefix) {
        return new ProcessPlaces() {
            @Override
            public String host(final String process) {
                return NetworkNamespaces.this.host(
                        places.containsKey(prefix + process) ? prefix + process : OUTSIDE);
            }

            @Override
            public List<String> launcher(final String process) {
                return places.containsKey(prefix + process)
                        ? NetworkNamespaces.this.launcher(prefix + process)
                        : List.of();
            }
        };
    }

    /** Runs a command in a place's namespace and returns its output, or throws {@link Failure}. */
    String runAt(final String place, final String... command) {
        final List<String> words =
                new ArrayList<>(OUTSIDE.equals(place) ? List.of() : launcher(place));
        words.addAll(List.of(command));
        return SystemCommand.mustRun(words);
    }

    /** The interface through which a place reaches the others. */
    String deviceOf(final String place) {
        return OUTSIDE.equals(place) ? run.bridge() : "eth0";
    }

    private String namespace(final String place) {
        indexOf(place);
        return run.namespace(place);
    }

    private int indexOf(final String place) {
        final Integer index = places.get(place);
        if (index == null) {
            throw new IllegalArgumentException("no place " + place);
        }
        return index;
    }

    /** Removes interfaces and namespaces without killing the processes in them. Idempotent. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        places.forEach(
                (place, index) -> {
                    // Delete the interface first, because namespace deletion is asynchronous.
                    SystemCommand.tryRun(List.of("ip", "link", "del", run.veth(index)));
                    SystemCommand.tryRun(List.of("ip", "netns", "del", run.namespace(place)));
                });
        SystemCommand.tryRun(List.of("ip", "link", "del", run.bridge()));
    }

    private static boolean isRoot() {
        try {
            return Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        } catch (final IOException | UnsupportedOperationException | IllegalArgumentException ex) {
            return false;
        }
    }

    /** Reports a host firewall that drops bridged traffic, as Docker's may, or returns empty. */
    private static Optional<String> filteredBridges() {
        try {
            final Path setting = Path.of("/proc/sys/net/bridge/bridge-nf-call-iptables");
            if (Files.exists(setting)
                    && "1".equals(Files.readString(setting).strip())
                    && SystemCommand.tryRun(List.of("iptables", "-S", "FORWARD"))
                            .output()
                            .contains("-P FORWARD DROP")) {
                return Optional.of(
                        "this host drops bridged packets (iptables policy of FORWARD is"
                                + " DROP and net.bridge.bridge-nf-call-iptables is 1)");
            }
        } catch (final IOException ignored) {
            // Without the setting, nothing bridged is filtered.
        }
        return Optional.empty();
    }

    /** Creates and removes a trial namespace, and returns the reason if that fails. */
    private static Optional<String> trial() {
        final RunName run = RunName.ofThisProcess();
        final String namespace = run.namespace("trial");
        final String veth = run.veth(0);
        try {
            Subprocess made = SystemCommand.tryRun(List.of("ip", "netns", "add", namespace));
            if (made.succeeded()) {
                made =
                        SystemCommand.tryRun(
                                List.of(
                                        "ip", "link", "add", veth, "type", "veth", "peer", "name",
                                        "eth0", "netns", namespace));
            }
            if (made.succeeded()) {
                made =
                        SystemCommand.tryRun(
                                List.of("ip", "link", "add", run.bridge(), "type", "bridge"));
            }
            return made.succeeded()
                    ? Optional.empty()
                    : Optional.of(
                            "network namespaces are not allowed here: "
                                    + SystemCommand.reason(made));
        } finally {
            SystemCommand.tryRun(List.of("ip", "link", "del", run.bridge()));
            SystemCommand.tryRun(List.of("ip", "link", "del", veth));
            SystemCommand.tryRun(List.of("ip", "netns", "del", namespace));
        }
    }

    private static List<String> routes() {
        return SystemCommand.mustRun(List.of("ip", "-o", "-4", "route", "show", "table", "all"))
                .lines()
                .map(line -> line.strip().split("\\s+"))
                .map(words -> words[0].matches("[a-z]+") && words.length > 1 ? words[1] : words[0])
                .toList();
    }
}
