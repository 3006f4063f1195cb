package io.berth.ops.command;

import io.berth.client.warmup.WarmUpSettings;
import io.berth.concurrent.Cleanup;
import io.berth.config.ConfigurationException;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.front.jwt.JwtSettings;
import io.berth.front.trace.TraceSettings;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.DurationConverter;
import io.berth.ops.cli.MegabytesConverter;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.local.AllowedUsers;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalEventStore;
import io.berth.ops.local.LocalKeys;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Supervisor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth cluster start}. */
@Command(
        name = "start",
        description = {
            "Starts a cluster on this machine and waits until it accepts invocations.",
            "The cluster is ready when it has a leader, all workers are registered and the front end is up. In the "
                    + "directory of an existing cluster, the command starts the processes that are not running, with their data "
                    + "and settings; give options only to change them. 'berth cluster stop' stops the cluster."
        })
public final class ClusterStartCommand extends ReportingCommand {
    public static final String EVENT_MEMBERS_HELP =
            "Members of the local cluster's event store, from 0 to the number of nodes (default: 1 for a new cluster)."
                    + " An existing cluster without a store gains one.";

    private static final int DEFAULT_MEMORY_MB = 8192;
    private static final Pattern WORKER_LABEL = Pattern.compile("(?:worker-)?(\\d)=(.+)");

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "Number of nodes: 1, 3, 5 or 7 (default: 3).")
    private Integer nodes;

    @Option(
            names = "--workers",
            paramLabel = "N",
            description = "Number of workers, 0 to 7 (default: 3).")
    private Integer workers;

    @Option(names = "--event-members", paramLabel = "N", description = EVENT_MEMBERS_HELP)
    private Integer eventMembers;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = ".berth",
            description = "Directory for settings, logs and data (default: ${DEFAULT-VALUE}).")
    private Path directory;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "Threading profile of the nodes: dev or low-latency (default: dev).")
    private String profile;

    @Option(
            names = "--failover-profile",
            paramLabel = "NAME",
            description =
                    "How quickly a failed leader is replaced: default, fast or patient (default: default).")
    private String failoverProfile;

    @Option(
            names = "--worker-memory",
            paramLabel = "MB",
            converter = MegabytesConverter.class,
            description =
                    "Memory that each worker offers to sandboxes, in MB (default: "
                            + DEFAULT_MEMORY_MB
                            + ").")
    private Integer workerMemoryMb;

    @Option(
            names = "--worker-label",
            paramLabel = "WORKER=LABEL",
            description =
                    "Label of a worker, such as 0=gpu or worker-0=disk=ssd; repeatable. Worker w is in zone w modulo 3.")
    private List<String> workerLabels = new ArrayList<>();

    @Option(
            names = "--http",
            paramLabel = "PORT",
            description =
                    "Loopback port of the front end (default: its previous port, otherwise 9000 or the next free one).")
    private Integer httpPort;

    @Option(
            names = "--separate",
            negatable = true,
            description =
                    "With --separate, the front end has a process of its own instead of sharing that of worker-0. Calls are slower, but"
                            + " one crash does not end both (default: as at the last start, otherwise shared).")
    private Boolean separate;

    @Option(
            names = "--trace-endpoint",
            paramLabel = "URL",
            description =
                    "Send traces to this OpenTelemetry collector, such as http://127.0.0.1:4318, or 'off' (default: off).")
    private String traceEndpoint;

    @Option(
            names = "--trace-sample",
            paramLabel = "SHARE",
            description = "Share of calls to trace, such as 0.01 or 1%% (default: all).")
    private String traceSample;

    @Option(
            names = "--jwt-issuer",
            paramLabel = "URL",
            description =
                    "An OpenID provider whose tokens routes may accept, or 'none'; repeatable (default: as at the last start, otherwise none).")
    private List<String> jwtIssuers;

    @Option(
            names = "--jwt-key-origin",
            paramLabel = "URL",
            description =
                    "Another host from which such a provider's keys may be fetched, such as https://www.googleapis.com; repeatable.")
    private List<String> jwtKeyOrigins;

    @Mixin private MoreOptions more = Platform.INSTALLED.startOptions();

    @Option(
            names = "--history",
            description =
                    "Record the workers' actions in DIR/history, for 'berth history check' and 'berth soak --history'.")
    private boolean history;

    @Option(
            names = "--require-keys",
            description =
                    "Require a key for every session, until 'berth keys require --undo'. Your commands and programs find "
                            + "DIR/keys/operator.key automatically.")
    private boolean requireKeys;

    @Option(
            names = "--allow-user",
            split = ",",
            paramLabel = "USER",
            description =
                    "Another user of this machine who may reach the cluster, by name or ID, or 'all' or 'none'; repeatable. Unless keys are"
                            + " required, that user can run code as you (default: as at the last start, otherwise none).")
    private List<String> allowedUsers;

    @Option(
            names = "--supervise",
            description = {
                "Stay in the foreground and restart nodes and workers that exit unexpectedly. Ctrl-C stops the cluster. "
                        + "Processes that another command stops are not restarted, and this command exits when all have stopped."
            })
    private boolean supervise;

    @Option(
            names = "--warm-up",
            converter = DurationConverter.OfLength.class,
            paramLabel = "DURATION",
            description =
                    "Longest wait for workers and front ends to compile their code, so that they can take load"
                            + " at once; from 0s to 30s (default: 20s for a new cluster, otherwise 0s).")
    private Duration warmUp;

    @Option(
            names = "--start-timeout",
            converter = DurationConverter.OfLength.class,
            paramLabel = "DURATION",
            description =
                    "Time that a sandbox has to start, from 1s to 1h; only for a new cluster (default: 10s).")
    private Duration startTimeout;

    private boolean startsEventStore = true;

    /** The platform's options, of which the balancer alone has none. */
    @Command
    public static class MoreOptions {
        public void applyTo(final LocalClusterContext context) {}
    }

    /** Leaves the start of the event store's members to the caller. */
    public void leaveEventStore() {
        startsEventStore = false;
    }

    /** A user who waits for a first call gains nothing from compiled code. */
    public void skipWaitForWarmUp() {
        warmUp = Duration.ZERO;
    }

    @Override
    protected void execute() {
        if (warmUp == null) {
            warmUp = LocalCluster.isIn(directory) ? Duration.ZERO : ClusterStarter.WARM_UP;
        }
        Checks.check(
                warmUp.compareTo(WarmUpSettings.MAX_WAIT) <= 0,
                "--warm-up must be at most " + WarmUpSettings.MAX_WAIT.toSeconds() + "s");
        final LocalCluster cluster = LocalCluster.create(context());
        cluster.changes().forEach(change -> out.println("changed: " + change));
        final long startNs = System.nanoTime();
        final int leader;
        try (Cleanup cleanup = new Cleanup("berth-stop-cluster", cluster::closeOwn)) {
            final ClusterStarter starter =
                    new ClusterStarter(cluster, out::println).warmUpFor(warmUp);
            leader =
                    starter.startForInvocations(
                            cell -> new LocalKeys(cluster).setUp(cell, requireKeys));
            if (startsEventStore) {
                starter.startEventStore();
                awaitEventStore(cluster);
            }
            cleanup.keep();
        }
        final long startMs = (System.nanoTime() - startNs) / 1_000_000;
        cluster.workers().forEach(this::warnIfNotReady);
        final Map<String, String> http = new LinkedHashMap<>();
        Stream.concat(cluster.nodes().stream(), cluster.workers().stream())
                .forEach(process -> http.put(process.name(), process.httpAddress()));
        out.println("/metrics, /live and /ready: " + String.join(",", http.values()));
        out.println(
                "front end (Lambda's API and web console): "
                        + cluster.frontEnds().url(0)
                        + (cluster.frontEnds().usesClusterAccess()
                                ? "; it requires an access key: 'berth access-keys create'"
                                : cluster.frontEnds().accessKeys() == null
                                        ? ""
                                        : "; it requires an access key: 'berth front-end add-key'"));
        cluster.eventMembers()
                .forEach(
                        member ->
                                out.println(
                                        "metrics of "
                                                + member.name()
                                                + ": "
                                                + member.httpAddress()));
        out.println("ready after " + startMs + " ms; ingress: " + cluster.ingress());
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("directory", cluster.directory().toString());
        report.put("ingress", cluster.ingress());
        report.put("nodes", cluster.nodes().size());
        report.put("workers", cluster.workers().size());
        report.put("eventMembers", cluster.eventMembers().size());
        report.put("leader", leader);
        report.put("startMs", startMs);
        report.put("http", http);
        report.put("url", cluster.frontEnds().url(0));
        writeJson(report);
        if (supervise) {
            supervise(cluster);
        }
    }

    /** A worker also registers if its host cannot start sandboxes. */
    private void warnIfNotReady(final LocalProcess worker) {
        worker.whyNotReady()
                // Skip temporary states, such as "it is not registered".
                .filter(why -> !why.startsWith("it"))
                .ifPresent(
                        why -> output.tell("warning: " + worker.name() + " is not ready: " + why));
    }

    /** Only warns of a failure, because synchronous calls work without the store. */
    private void awaitEventStore(final LocalCluster cluster) {
        try {
            cluster.awaitEventStore(LocalEventStore.START_LIMIT);
        } catch (final Failure ex) {
            output.tell("warning: the cluster accepts no events: " + ex.getMessage());
        }
    }

    private void chooseEventMembers(final LocalClusterContext context) {
        if (eventMembers == null
                ? !LocalCluster.isIn(directory) && EventStoreTools.INSTALLED.isPresent()
                : eventMembers > 0) {
            final Optional<String> obstacle = EventStoreTools.require("--event-members").obstacle();
            if (obstacle.isEmpty()) {
                context.eventMembers(1);
            } else {
                Checks.check(eventMembers == null, obstacle.get());
                output.warn("the cluster gets no event store: " + obstacle.get().split("; ")[0]);
            }
        }
        ifGiven(eventMembers, context::eventMembers);
    }

    /** Applies only the given options. Other settings come from the directory or the defaults. */
    private LocalClusterContext context() {
        final LocalClusterContext context =
                new LocalClusterContext()
                        .stays()
                        .directory(directory)
                        .records(history)
                        .frontEnds(1);
        if (httpPort != null) {
            Checks.range("--http", httpPort, 1, 65_535);
            context.httpPort(httpPort);
        }
        ifGiven(
                separate == null && !LocalCluster.isIn(directory) ? Boolean.FALSE : separate,
                context::separate);
        configureFrontEnd(context);
        ifGiven(startTimeout, timeout -> setStartTimeout(context, timeout));
        ifGiven(allowedUsers, users -> context.allowedUsers(AllowedUsers.of(users)));
        ifGiven(nodes, context::nodes);
        ifGiven(workers, context::workers);
        chooseEventMembers(context);
        ifGiven(profile, context::profile);
        ifGiven(failoverProfile, context::failoverProfile);
        if (workerMemoryMb == null && !LocalCluster.isIn(directory)) {
            workerMemoryMb = DEFAULT_MEMORY_MB;
        }
        ifGiven(workerMemoryMb, context::workerMemoryMb);
        workerLabels.forEach(label -> addLabel(context, label));
        return context;
    }

    private void setStartTimeout(final LocalClusterContext context, final Duration timeout) {
        Checks.check(
                timeout.toSeconds() >= 1 && timeout.compareTo(Duration.ofHours(1)) <= 0,
                "--start-timeout must be from 1s to 1h");
        if (LocalCluster.isIn(directory)) {
            output.tell(
                    "warning: --start-timeout has no effect, because the cluster exists; 'berth cluster stop --delete' removes it");
        } else {
            context.nodeProperty("berth.cell.start.timeout", timeout.toMillis() + "ms");
        }
    }

    private void configureFrontEnd(final LocalClusterContext context) {
        try {
            if (traceEndpoint != null) {
                TraceSettings.endpoint("--trace-endpoint", traceEndpoint.strip());
                context.frontEndProperty(TraceSettings.ENDPOINT, traceEndpoint.strip());
            }
            if (traceSample != null) {
                TraceSettings.share("--trace-sample", traceSample.strip());
                context.frontEndProperty(TraceSettings.SAMPLE, traceSample.strip());
            }
            more.applyTo(context);
            if (jwtIssuers != null) {
                context.frontEndProperty(
                        JwtSettings.ISSUERS,
                        listOf(JwtSettings.issuers("--jwt-issuer", String.join(",", jwtIssuers))));
            }
            if (jwtKeyOrigins != null) {
                context.frontEndProperty(
                        JwtSettings.KEY_ORIGINS,
                        listOf(
                                JwtSettings.keyOrigins(
                                        "--jwt-key-origin", String.join(",", jwtKeyOrigins))));
            }
        } catch (final ConfigurationException ex) {
            throw new UserError(ex.getMessage(), ex);
        }
    }

    public static String listOf(final List<String> urls) {
        return urls.isEmpty() ? "none" : String.join(",", urls);
    }

    private static <T> void ifGiven(final T value, final Consumer<T> setter) {
        if (value != null) {
            setter.accept(value);
        }
    }

    /** Supervises until all processes were stopped deliberately, or this JVM is terminated. */
    private void supervise(final LocalCluster cluster) {

        final Supervisor supervisor = new Supervisor(cluster, out::println).start();
        try (Cleanup cleanup =
                new Cleanup(
                        "berth-stop-cluster",
                        () -> {
                            supervisor.close();
                            cluster.close();
                        })) {
            // From this line on, every exit is noticed, and Ctrl-C cleans up.
            out.println("supervising; Ctrl-C stops the cluster");
            supervisor.awaitNothingToDo();
            if (supervisor.givenUp().isEmpty() && !Thread.currentThread().isInterrupted()) {
                // The command that has stopped the cluster may be deleting or restarting it.
                supervisor.close();
                cleanup.keep();
            }
        }
        if (!supervisor.givenUp().isEmpty()) {
            throw new Failure(
                    "these processes have an invalid configuration: "
                            + supervisor.givenUp().stream().map(LocalProcess::name).toList());
        }
        out.println("all processes were stopped");
    }

    private static void addLabel(final LocalClusterContext context, final String text) {
        final Matcher matcher = WORKER_LABEL.matcher(text);
        Checks.check(
                matcher.matches(), "--worker-label: '" + text + "' is not of the form 0=label");
        context.workerLabel(Integer.parseInt(matcher.group(1)), matcher.group(2));
    }
}
