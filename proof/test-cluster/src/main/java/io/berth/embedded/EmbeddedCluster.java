package io.berth.embedded;

import io.berth.client.AdminClient;
import io.berth.client.AdminReply;
import io.berth.client.BerthClient;
import io.berth.client.FunctionSettings;
import io.berth.code.FileTrees;
import io.berth.config.JdkAccess;
import io.berth.config.LocalUsers;
import io.berth.config.ProcessProperties;
import io.berth.node.PlacementContext;
import io.berth.node.group.GroupHost;
import io.berth.node.member.NodeConfiguration;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.transport.FreePorts;
import io.berth.wire.KeyFile;
import io.berth.worker.EmbeddedWorker;
import io.berth.worker.function.FunctionHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * One node and one worker in this JVM, with the real state machine, Raft log and protocols. They
 * use free loopback ports and a temporary directory, and serve no other user of the machine.
 * Functions are objects of the test, so they can share its state. All methods are thread-safe.
 *
 * <p>The processes' log lines go to the {@link System.Logger} named {@code io.berth.embedded}, at
 * the level DEBUG.
 */
public final class EmbeddedCluster implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int PORTS_OF_NODE = 5;
    private static final System.Logger LOG = System.getLogger("io.berth.embedded");

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final HandlerRegistry handlers = new HandlerRegistry();
    private volatile String lastLine = "";
    private String ingress;
    private BerthClient client;
    private AdminClient admin;

    private EmbeddedCluster() {}

    /** Starts a cluster, and returns when it can run calls. */
    public static EmbeddedCluster start() {
        JdkAccess.require();
        final EmbeddedCluster cluster = new EmbeddedCluster();
        try {
            cluster.launch();
            return cluster;
        } catch (final IOException ex) {
            cluster.close();
            throw new UncheckedIOException(
                    "the cluster's temporary directory cannot be written", ex);
        } catch (final CompletionException ex) {
            cluster.close();
            throw new IllegalStateException(
                    "the cluster has not started: " + cluster.lastLine, ex.getCause());
        } catch (final RuntimeException | Error ex) {
            cluster.close();
            throw ex;
        }
    }

    private synchronized void launch() throws IOException {
        final Path directory = Files.createTempDirectory("berth-embedded-");
        parts.push(() -> FileTrees.delete(directory));
        final KeyFile.Entry key = KeyFile.Entry.random("worker-0", 1);
        final NodeConfiguration node = configuration(directory, key);
        ingress = node.ingress();
        parts.push(LocalUsers.restrictEmbedded(node.self().ingress()));
        parts.push(GroupHost.launch(new PlacementContext(node).log(this::log)));
        final EmbeddedWorker worker = own(new EmbeddedWorker(ingress, key, handlers, this::log));
        admin = own(AdminClient.connect(ingress, LIMIT));
        client = own(BerthClient.connect(ingress));
        worker.registered().orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS).join();
    }

    /** Ignores the environment and system properties, which may be meant for a real cluster. */
    static NodeConfiguration configuration(final Path directory, final KeyFile.Entry key) {
        final Path keys = directory.resolve("keys");
        KeyFile.write(keys, List.of(key));
        final FreePorts ports = new FreePorts();
        final Properties settings = new Properties();
        settings.putAll(
                Map.of(
                        "berth.node.id", "0",
                        "berth.cluster.members",
                                Stream.generate(() -> "127.0.0.1:" + ports.next())
                                        .limit(PORTS_OF_NODE)
                                        .collect(Collectors.joining(",", "0,", "")),
                        "berth.node.dir", directory.resolve("node").toString(),
                        "berth.aeron.dir", directory.resolve("aeron").toString(),
                        "berth.keys.file", keys.toString(),
                        "berth.log.term", "1m",
                        "berth.archive.segment", "1m",
                        "berth.archive.low.storage", "1m",
                        "berth.shm.min", "8m"));
        return NodeConfiguration.read(new ProcessProperties(settings, Map.of(), new Properties()));
    }

    private <T extends AutoCloseable> T own(final T part) {
        parts.push(part);
        return part;
    }

    private void log(final String line) {
        lastLine = line;
        LOG.log(System.Logger.Level.DEBUG, line);
    }

    /** Returns the node's address, for a client of your own. */
    public synchronized String ingress() {
        return ingress;
    }

    /** Returns a client, which closes with the cluster. */
    public synchronized BerthClient client() {
        return client;
    }

    /**
     * Returns an operator's client, which closes with the cluster. Use it on one thread at a time.
     */
    public synchronized AdminClient admin() {
        return admin;
    }

    /**
     * Creates or replaces a function with the default settings. All its sandboxes share the
     * handler.
     *
     * @param function {@code tenant/function}, or only the name if the tenant is {@code default}.
     */
    public void deploy(final String function, final FunctionHandler handler) {
        final int slash = function.indexOf('/');
        deploy(
                FunctionSettings.defaults(
                        slash < 0 ? "default" : function.substring(0, slash),
                        function.substring(slash + 1)),
                Map.of(),
                () -> handler);
    }

    /**
     * Creates or replaces a function. The settings' kind and code are ignored.
     *
     * @param environment is passed to {@link FunctionHandler#init(String, Map)}.
     * @param handler is called once for each sandbox.
     * @throws IllegalArgumentException if the cluster rejects the settings.
     */
    public synchronized void deploy(
            final FunctionSettings settings,
            final Map<String, String> environment,
            final Supplier<? extends FunctionHandler> handler) {
        if (parts.isEmpty()) {
            throw new IllegalStateException("the cluster is closed");
        }
        final String code = handlers.add(handler, environment);
        final AdminReply reply =
                admin.createFunction(
                        settings.with(
                                s -> {
                                    s.kind = SandboxKind.HANDLER;
                                    s.code = code;
                                }));
        if (!reply.isDone()) {
            throw new IllegalArgumentException(
                    "the cluster rejects function "
                            + settings.tenant()
                            + "/"
                            + settings.name()
                            + ": "
                            + reply.reason());
        }
    }

    /** Stops the clients, the worker and the node, and deletes their files. */
    @Override
    public synchronized void close() {
        CloseHelper.quietCloseAll(parts);
        parts.clear();
    }
}
