package io.berth.system;

import static io.berth.system.TestCluster.read;
import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.authority.MasterKey;
import io.berth.authority.MasterKeyFile;
import io.berth.client.ClusterHandle;
import io.berth.concurrent.Await;
import io.berth.concurrent.Signals;
import io.berth.config.SettingsFile;
import io.berth.control.ControlChannel;
import io.berth.events.member.BerthEventStore;
import io.berth.node.BerthNode;
import io.berth.node.NodeExtension;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import io.berth.registry.moves.NodeMoves;
import io.berth.testing.Program;
import io.berth.tls.ClusterTls;
import io.berth.tls.PemFile;
import io.berth.tls.TlsSettings;
import io.berth.transport.FreePorts;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import io.berth.worker.BerthWorker;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Hosts at 127.0.0.x, which are set up with {@code berth node init} and require keys and TLS. */
final class LoopbackHosts implements AutoCloseable {
    static final Duration LIMIT = Duration.ofSeconds(90);
    static final String NODE = "node";
    static final String EVENTS = "events";
    static final String WORKER = "worker";

    private static final int MEMBER_OFFSET = 40;
    private static final Map<String, Class<?>> MAINS =
            Map.of(NODE, BerthNode.class, EVENTS, BerthEventStore.class, WORKER, BerthWorker.class);

    /** The current host of each node. */
    final List<Host> nodes = new ArrayList<>();

    /** The addresses of the original hosts, with the operator's key. */
    final ClusterHandle original;

    private final Path home;
    private final int port = new FreePorts().next();
    private final MasterKey master = MasterKey.generate();
    private final List<Host> all = new ArrayList<>();

    LoopbackHosts(final Path home, final int count) throws IOException {
        this.home = home;
        Identity.loadOrMake(home.resolve("operator.key"));
        Files.writeString(
                Files.createDirectories(home.resolve("classes/META-INF/services"))
                        .resolve(NodeExtension.class.getName()),
                ReplaceRoute.class.getName());
        for (int id = 0; id < count; id++) {
            nodes.add(new Host(id, newAddress()));
        }
        original = new ClusterHandle(ingress(), home.resolve("operator.key"));
        for (final Host host : nodes) {
            host.init();
        }
    }

    String newAddress() {
        return "127.0.0." + (all.size() + 2);
    }

    String ingress() {
        return nodes.stream().map(Host::endpoint).collect(Collectors.joining(","));
    }

    /** Sets up a worker that knows only the original nodes. */
    Host worker() throws IOException {
        final Host host = new Host(-1, "127.0.0.1");
        BERTH.ok(
                "worker join w --memory 1024 --nodes "
                        + original.ingress()
                        + " --address 127.0.0.1:"
                        + new FreePorts().nextPair(),
                "--config",
                host.settings(WORKER),
                "--data",
                host.data(WORKER));
        host.adjust(WORKER);
        operate(
                "keys add w --role worker "
                        + Identity.load(host.data(WORKER).resolve("worker.key")).publicKey());
        return host;
    }

    /** Sets up a successor, and starts nothing. */
    Host replace(final Host old, final String address, final Host survivor) throws IOException {
        final Host next = new Host(old.id, address);
        nodes.set(old.id, next);
        next.init();
        final String text = survivor.askToReplace(old.id, address, next.key());
        assertEquals(
                text,
                survivor.askToReplace(old.id, address, next.key()),
                "a repeated request changes nothing");
        NodeMoves.install(next.settings(NODE), text);
        return next;
    }

    /** Runs a command as an operator who knows only the original addresses. */
    String operate(final String words) {
        return BERTH.ok(
                words + " --connect-timeout 60s --ingress " + original.ingress(),
                "--key",
                original.keyFile());
    }

    /** Waits until these hosts have joined one leader, and returns it. */
    Host awaitLeader(final String kind, final List<Host> hosts) {
        final List<Host> leaders = new ArrayList<>();
        await(
                "a leader of " + kind,
                () -> {
                    leaders.clear();
                    hosts.stream()
                            .filter(host -> host.is(kind, NodeStatus::isLeader))
                            .forEach(leaders::add);
                    return leaders.size() == 1
                            && hosts.stream()
                                    .allMatch(host -> host.is(kind, NodeStatus::isSettled));
                });
        return leaders.get(0);
    }

    List<Host> without(final Host... absent) {
        return nodes.stream().filter(host -> !List.of(absent).contains(host)).toList();
    }

    void await(final String what, final BooleanSupplier condition) {
        assertTrue(
                Await.until(LIMIT, Duration.ofMillis(100), condition),
                () -> "waited for " + what + logs());
    }

    private static String classArchive() {
        final String file = System.getProperty("io.berth.class.archive", "");
        return new File(file).length() > 0 ? "-XX:SharedArchiveFile=" + file : "-Xshare:auto";
    }

    /** Jars come first, as the class-data archive needs. */
    private String classPath() {
        final String own =
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path"));
        return Stream.of(own.split(File.pathSeparator))
                        .sorted(Comparator.comparing(entry -> !entry.endsWith(".jar")))
                        .collect(Collectors.joining(File.pathSeparator))
                + File.pathSeparator
                + home.resolve("classes");
    }

    String logs() {
        final StringBuilder text = new StringBuilder();
        all.forEach(
                host ->
                        host.processes
                                .keySet()
                                .forEach(
                                        kind ->
                                                text.append("\n")
                                                        .append(host.settings(kind))
                                                        .append("\n")
                                                        .append(host.log(kind))));
        return text.toString();
    }

    @Override
    public void close() {
        for (final Host host : all) {
            host.kill();
            ClusterTls.use(host.controlPorts(), TlsSettings.OFF);
        }
    }

    final class Host {
        final int id;
        final String address;
        private final Path directory;
        private final Map<String, Process> processes = new HashMap<>();

        private Host(final int id, final String address) throws IOException {
            this.id = id;
            this.address = address;
            directory = Files.createDirectory(home.resolve("host-" + all.size()));
            new MasterKeyFile(directory.resolve(MasterKeyFile.NAME)).create(master);
            Files.writeString(directory.resolve("ca.crt"), PemFile.format(master.authority()));
            all.add(this);
        }

        private void init() throws IOException {
            BERTH.ok(
                    "node init --nodes %s --id %s --operator %s"
                            .formatted(ingress(), id, original.identity().publicKey()),
                    "--config",
                    settings(NODE),
                    "--data",
                    data(NODE));
            adjust(NODE);
            adjust(EVENTS);
            SettingsFile.set(settings(NODE), "berth.sessions.max", "32");
            ClusterTls.use(
                    controlPorts(),
                    new TlsSettings(TlsSettings.Mode.REQUIRED, directory.resolve("ca.crt")));
        }

        private void adjust(final String kind) throws IOException {
            SettingsFile.set(settings(kind), TlsSettings.KEY, "required");
            SettingsFile.set(settings(kind), "berth.aeron.dir", driver(kind).toString());
        }

        private Path driver(final String kind) {
            return directory.resolve(kind + "-driver");
        }

        String endpoint() {
            return address + ':' + port;
        }

        private String controlPorts() {
            return endpoint() + ',' + address + ':' + (port + MEMBER_OFFSET);
        }

        Path settings(final String kind) {
            return directory.resolve(kind + ".properties");
        }

        Path data(final String kind) {
            return directory.resolve(kind.equals(EVENTS) ? "node/events" : kind);
        }

        PublicKey key() {
            return Identity.load(data(NODE).resolve(NodeAccess.KEY_FILE)).publicKey();
        }

        String askToReplace(final int node, final String host, final PublicKey key)
                throws IOException {
            return new ControlChannel(endpoint(), original::identity)
                    .ask(
                            ControlChannel.request(
                                    ReplaceRoute.PATH, "node", node, "host", host, "key", key),
                            null,
                            (int) LIMIT.toMillis())
                    .text("text");
        }

        void start(final String... kinds) {
            for (final String kind : kinds) {
                // The later class path replaces the test's.
                final Program java =
                        Program.java(
                                        "--enable-native-access=ALL-UNNAMED",
                                        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                                        "-Xmx512m",
                                        "-XX:MetaspaceSize=128m",
                                        "-XX:-UsePerfData",
                                        classArchive(),
                                        "-cp",
                                        classPath(),
                                        MAINS.get(kind).getName(),
                                        settings(kind))
                                .variable("BERTH_WARM_UP_CALLS", 0);
                final Path log = directory.resolve(kind + ".log");
                try {
                    Files.deleteIfExists(driver(kind).resolve("cnc.dat"));
                    Files.deleteIfExists(log);
                    processes.put(kind, java.start(log));
                } catch (final IOException failure) {
                    throw new UncheckedIOException(failure);
                }
            }
        }

        boolean is(final String kind, final Predicate<NodeStatus> wanted) {
            try {
                return processes.get(kind).isAlive()
                        && wanted.test(NodeOperations.readStatus(driver(kind)));
            } catch (final IllegalStateException starting) {
                return false;
            }
        }

        void signal(final String name) {
            assertTrue(
                    Signals.send(
                            name, processes.values().stream().map(Process::toHandle).toList()));
        }

        void kill() {
            processes.values().forEach(process -> process.destroyForcibly().onExit().join());
        }

        int awaitExit(final String kind) {
            await("the exit of " + settings(kind), () -> !processes.get(kind).isAlive());
            return processes.get(kind).exitValue();
        }

        void awaitLog(final String kind, final String text) {
            await(text, () -> log(kind).contains(text));
        }

        String log(final String kind) {
            return read(directory.resolve(kind + ".log"));
        }
    }
}
