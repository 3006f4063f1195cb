package io.berth.ops.local;

import io.berth.control.EventStoreAddress;
import io.berth.errors.UserError;
import io.berth.storage.DurableFiles;
import io.berth.tls.LinkSettings;
import io.berth.transport.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The layout of a local cluster, stored in its directory so that later commands find it.
 *
 * @param id the unique part of the names of its Aeron directories.
 * @param sharedMemory the parent of those directories.
 * @param nodePorts each node's ports for clients, members, log, transfer and archive.
 * @param workerPorts the lower of each worker's two ports.
 * @param eventPorts the five ports of each event store member. Member N is on the host of node N.
 * @param allowedUsers the {@link AllowedUsers}.
 */
public record ClusterDescription(
        String id,
        Path sharedMemory,
        String profile,
        String failoverProfile,
        List<List<Integer>> nodePorts,
        List<Integer> workerPorts,
        List<String> nodeHosts,
        List<String> workerHosts,
        List<List<Integer>> eventPorts,
        String allowedUsers) {
    private static final String FILE = "cluster.properties";
    private static final int PORTS_PER_NODE = 5;

    /** Every process gets room for the port of its links, so that they can be turned on later. */
    private static final int PORTS_WITH_LINKS = LinkSettings.PORT_OFFSET + 1;

    static ClusterDescription plan(
            final LocalClusterContext context, final String id, final Path sharedMemory) {
        final FreePorts ports = new FreePorts();
        final List<List<Integer>> nodePorts = new ArrayList<>();
        final List<String> nodeHosts = new ArrayList<>();
        for (int node = 0; node < context.nodes(); node++) {
            nodeHosts.add(context.places().host("node-" + node));
            nodePorts.add(portsFrom(ports.nextRun(PORTS_WITH_LINKS), PORTS_PER_NODE));
        }
        final List<Integer> workerPorts = new ArrayList<>();
        final List<String> workerHosts = new ArrayList<>();
        for (int worker = 0; worker < context.workers(); worker++) {
            workerHosts.add(context.places().host("worker-" + worker));
            workerPorts.add(ports.nextRun(PORTS_WITH_LINKS));
        }
        return new ClusterDescription(
                        id,
                        sharedMemory,
                        context.profile(),
                        context.failoverProfile(),
                        nodePorts,
                        workerPorts,
                        nodeHosts,
                        workerHosts,
                        List.of(),
                        context.allowedUsers())
                .withEventMembers(context.eventMembers());
    }

    /** Returns a copy that uses different Aeron directories. */
    ClusterDescription withId(final String newId) {
        return with(newId, profile, failoverProfile, allowedUsers);
    }

    /** Returns this cluster with its last nodes removed, or with nodes added on free ports. */
    public ClusterDescription withNodes(final int count) {
        final List<String> hosts =
                IntStream.range(0, count)
                        .mapToObj(node -> nodeHosts.get(node < nodeHosts.size() ? node : 0))
                        .toList();
        return new ClusterDescription(
                id,
                sharedMemory,
                profile,
                failoverProfile,
                resized(nodePorts, count),
                workerPorts,
                hosts,
                workerHosts,
                eventPorts,
                allowedUsers);
    }

    /** Like {@link #withNodes}, for the event store. */
    public ClusterDescription withEventMembers(final int count) {
        return new ClusterDescription(
                id,
                sharedMemory,
                profile,
                failoverProfile,
                nodePorts,
                workerPorts,
                nodeHosts,
                workerHosts,
                resized(eventPorts, count),
                allowedUsers);
    }

    private List<List<Integer>> resized(final List<List<Integer>> group, final int count) {
        final List<List<Integer>> ports =
                new ArrayList<>(group.subList(0, Math.min(count, group.size())));
        // Exclude the cluster's own ports, which look free while it is stopped.
        final Set<Integer> taken = new HashSet<>();
        nodePorts.forEach(taken::addAll);
        eventPorts.forEach(taken::addAll);
        workerPorts.forEach(port -> taken.addAll(portsFrom(port, PORTS_WITH_LINKS)));
        Stream.concat(nodePorts.stream(), eventPorts.stream())
                .forEach(own -> taken.add(own.get(0) + LinkSettings.PORT_OFFSET));
        final FreePorts free = new FreePorts();
        while (ports.size() < count) {
            final int first = free.nextRun(PORTS_WITH_LINKS);
            if (Collections.disjoint(taken, portsFrom(first, PORTS_WITH_LINKS))) {
                ports.add(portsFrom(first, PORTS_PER_NODE));
            }
        }
        return ports;
    }

    private static List<Integer> portsFrom(final int first, final int count) {
        return IntStream.range(first, first + count).boxed().toList();
    }

    /** Returns a copy with the context's profiles, users and event store. */
    ClusterDescription with(final LocalClusterContext context) {
        return with(id, context.profile(), context.failoverProfile(), context.allowedUsers())
                .withEventMembers(context.eventMembers());
    }

    private ClusterDescription with(
            final String newId,
            final String newProfile,
            final String newFailoverProfile,
            final String newUsers) {
        return new ClusterDescription(
                newId,
                sharedMemory,
                newProfile,
                newFailoverProfile,
                nodePorts,
                workerPorts,
                nodeHosts,
                workerHosts,
                eventPorts,
                newUsers);
    }

    /** Throws if one of these names exists, because deleting the cluster would delete it too. */
    public static void requireNothingOf(final Path directory, final List<String> names) {
        for (final String name : names) {
            if (Files.exists(directory.resolve(name))) {
                throw new UserError(
                        ("%s contains '%s', which does not belong to a cluster and would be deleted with it;"
                                        + " use another --dir")
                                .formatted(directory, name));
            }
        }
    }

    public static boolean isIn(final Path directory) {
        return Files.isRegularFile(directory.resolve(FILE));
    }

    public static ClusterDescription read(final Path directory) {
        final Path file = directory.resolve(FILE);
        final Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in);
            final List<List<Integer>> nodePorts = group(properties, "node.ports");
            final List<Integer> workerPorts = numbers(properties.getProperty("worker.ports", ""));
            return new ClusterDescription(
                    require(properties, "id"),
                    Path.of(require(properties, "shared.memory")),
                    require(properties, "profile"),
                    require(properties, "failover.profile"),
                    nodePorts,
                    workerPorts,
                    hosts(properties, "node.hosts", nodePorts.size()),
                    hosts(properties, "worker.hosts", workerPorts.size()),
                    group(properties, "event.ports"),
                    AllowedUsers.checked(properties.getProperty("allowed.users", "")));
        } catch (final IOException ex) {
            throw new UserError(
                    ServedDirectory.isIn(directory)
                            ? directory + " belongs to 'berth serve', which stops on SIGTERM"
                            : "no local cluster in " + directory + " (no " + FILE + " there)",
                    ex);
        } catch (final IllegalArgumentException ex) {
            throw new UserError(file + " is damaged: " + ex.getMessage(), ex);
        }
    }

    public static void remove(final Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(FILE));
    }

    public void write(final Path directory) throws IOException {
        final Properties properties = new Properties();
        properties.setProperty("id", id);
        properties.setProperty("shared.memory", sharedMemory.toString());
        properties.setProperty("profile", profile);
        properties.setProperty("failover.profile", failoverProfile);
        properties.setProperty("node.ports", joinGroup(nodePorts));
        if (!eventPorts.isEmpty()) {
            properties.setProperty("event.ports", joinGroup(eventPorts));
        }
        properties.setProperty("allowed.users", allowedUsers);
        properties.setProperty("worker.ports", join(workerPorts));
        properties.setProperty("node.hosts", String.join(",", nodeHosts));
        properties.setProperty("worker.hosts", String.join(",", workerHosts));
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        properties.store(text, "A local Berth cluster; written by 'berth cluster start'");
        DurableFiles.write(directory.resolve(FILE), text.toByteArray());
    }

    /** Returns the value for {@code berth.cluster.members}. */
    String members() {
        return members(nodePorts);
    }

    private String members(final List<List<Integer>> ports) {
        final List<String> members = new ArrayList<>();
        for (int node = 0; node < ports.size(); node++) {
            final StringBuilder member = new StringBuilder().append(node);
            final String host = nodeHosts.get(node);
            ports.get(node)
                    .forEach(port -> member.append(',').append(host).append(':').append(port));
            members.add(member.toString());
        }
        return String.join("|", members);
    }

    /** Returns the value for {@code berth.cluster.ingress}. */
    String ingress() {
        return ingress(nodePorts);
    }

    private String ingress(final List<List<Integer>> ports) {
        final List<String> endpoints = new ArrayList<>();
        for (int node = 0; node < ports.size(); node++) {
            endpoints.add(node + "=" + nodeHosts.get(node) + ":" + ports.get(node).get(0));
        }
        return String.join(",", endpoints);
    }

    EventStoreAddress eventStore() {
        return new EventStoreAddress(ingress(eventPorts), members(eventPorts));
    }

    String workerEndpoint(final int worker) {
        return workerHosts.get(worker) + ":" + workerPorts.get(worker);
    }

    Path aeronDirectory(final String process) {
        return sharedMemory.resolve("berth-" + id + "-" + process);
    }

    private static String require(final Properties properties, final String key) {
        final String value = properties.getProperty(key);
        if (value == null) {
            throw new IllegalArgumentException("no " + key);
        }
        return value;
    }

    /** Defaults to loopback, because a stored description need not name hosts. */
    private static List<String> hosts(
            final Properties properties, final String key, final int count) {
        final List<String> hosts = split(properties.getProperty(key, ""), ",");
        return hosts.isEmpty()
                ? Collections.nCopies(count, ProcessPlaces.LOOPBACK.host(key))
                : hosts;
    }

    private static List<List<Integer>> group(final Properties properties, final String key) {
        return split(properties.getProperty(key, ""), ";").stream()
                .map(ClusterDescription::numbers)
                .toList();
    }

    private static String joinGroup(final List<List<Integer>> ports) {
        return String.join(";", ports.stream().map(ClusterDescription::join).toList());
    }

    private static List<Integer> numbers(final String text) {
        return split(text, ",").stream().map(Integer::valueOf).toList();
    }

    private static List<String> split(final String text, final String separator) {
        return text.isBlank() ? List.of() : List.of(text.split(separator));
    }

    private static String join(final List<Integer> numbers) {
        return String.join(",", numbers.stream().map(String::valueOf).toList());
    }
}
