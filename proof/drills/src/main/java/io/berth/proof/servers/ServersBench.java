package io.berth.proof.servers;

import io.berth.bench.Target;
import io.berth.bench.latency.PairedRatio;
import io.berth.bench.latency.RoundRunner.Results;
import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.Signal;
import io.berth.proof.balance.PeerSettings;
import io.berth.proof.front.HttpCaller;
import io.berth.proof.front.Turn;
import io.berth.proof.front.Wrk;
import io.berth.proof.rounds.BenchHarness;
import io.berth.routes.HostNames;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.transport.FreePorts;
import io.berth.wire.PassThrough;
import io.berth.wire.ServerAddress;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;

/** Compares attached servers behind Berth with the same servers behind HAProxy and nginx. */
public final class ServersBench extends BenchHarness {
    static final String TENANT = "default";

    private static final String FUNCTION = "servers";
    private static final String BOTH_COMPILERS = "-XX:TieredStopAtLevel=4";
    private static final int CALLERS = 64;

    private final FreePorts ports = new FreePorts();
    private final Random random = new Random(1);

    /** The benchmarks, each of which needs a cluster of its own. */
    public enum Part {
        QUEUE,
        WIRE,
        KEYS
    }

    public ServersBench(final Consumer<String> steps) {
        super(steps);
    }

    /** {@code time} is how long the part measures, without its warm-up. */
    public List<Target> run(final Part part, final Duration time) throws IOException {
        final int hosts = part == Part.QUEUE ? QueueCases.FRONT_ENDS : part == Part.KEYS ? 2 : 1;
        // As in an installation, each host's front end and worker share a process.
        final LocalClusterContext context =
                newCluster().records(false).separate(false).workers(hosts).workersHaveRoom();
        // Enable the C2 compiler, as in production. HTTP costs far more without it.
        context.workerJvmOption(BOTH_COMPILERS).frontEndJvmOption(BOTH_COMPILERS);
        start(context.frontEnds(hosts), ClusterStarter.WARM_UP);
        return switch (part) {
            case QUEUE -> new QueueCases(this, new Arrivals(random, this::isClosed)).run(time);
            case WIRE -> wire(time);
            case KEYS -> new KeyCases(this, new Arrivals(random, this::isClosed)).run(time);
        };
    }

    private List<Target> wire(final Duration time) throws IOException {
        final List<Integer> servers = List.of(ports.next(), ports.next());
        final Path script = write(PeerSettings.EMPTY_NODE_SERVER);
        for (final int port : servers) {
            serve(port, "node", script.toString(), Integer.toString(port), "127.0.0.1");
        }
        final int port = ports.next();
        final Path settings = write(PeerSettings.nginx(port, servers, "127.0.0.1"));
        final URI nginx =
                serve(
                        port,
                        "nginx",
                        "-p",
                        settings.getParent().toString(),
                        "-c",
                        settings.toString());
        attach(FUNCTION, servers, CALLERS, "");
        final Site site =
                Site.empty(FUNCTION)
                        .withRoutes(
                                List.of(
                                        new HttpRoute(
                                                HttpRoute.ANY,
                                                HttpRoute.DEFAULT,
                                                FUNCTION,
                                                PayloadFormat.HTTP)));
        operator().sites().change(TENANT, "add a route", sites -> sites.put(site.name(), site));
        final Wrk wrk =
                own(
                        new Wrk(
                                newScratchDirectory(),
                                "{\"name\":\"a\"}",
                                HostNames.of(FUNCTION, TENANT, HostNames.LOCAL_DOMAIN)));
        final URI berth = URI.create(cluster().frontEnds().url(0) + '/');
        step("warming up");
        wrk.run(nginx, CALLERS, 5);
        wrk.run(berth, CALLERS, 20);
        final int turnS = 2;
        final List<Target> targets = new ArrayList<>();
        final Results<URI, Turn> turns =
                rounds(0, (int) Math.max(5, time.toSeconds() / turnS / 2))
                        .run(
                                CALLERS + " callers",
                                List.of(berth, nginx),
                                url -> whole(wrk.run(url, CALLERS, turnS)));
        final double[] ours = turns.figures(berth, Turn::callsPerSecond);
        final double[] theirs = turns.figures(nginx, Turn::callsPerSecond);
        targets.add(PairedRatio.of(ours).unbounded("calls/s: Berth"));
        targets.add(PairedRatio.of(theirs).unbounded("calls/s: nginx"));
        targets.add(PairedRatio.of(ours, theirs).atLeast(0.8, "calls/s: Berth to nginx"));
        targets.add(
                PairedRatio.of(turns.figures(berth, Turn::p99Ms), turns.figures(nginx, Turn::p99Ms))
                        .unbounded("p99: Berth to nginx"));
        return targets;
    }

    private static Turn whole(final Turn turn) {
        if (turn.failed() > 0) {
            throw new Failure(turn.failed() + " calls failed in one turn");
        }
        return turn;
    }

    void attach(
            final String function,
            final List<Integer> servers,
            final int slots,
            final String check) {
        createFunction(
                FunctionSettings.defaults(TENANT, function)
                        .with(
                                settings -> {
                                    settings.kind = SandboxKind.SERVER;
                                    settings.code = PassThrough.CODE;
                                    settings.memoryMb = 1;
                                }));
        for (final int port : servers) {
            operator()
                    .ask(
                            admin ->
                                    admin.servers()
                                            .attach(
                                                    TENANT,
                                                    function,
                                                    new ServerAddress("127.0.0.1:" + port, check),
                                                    slots));
        }
        await(
                "the servers to be healthy",
                () ->
                        operator().describeFunction(TENANT, function).idle()
                                == slots * servers.size());
    }

    /** Starts an HAProxy that sends each server one request at a time. */
    URI haproxy(final List<Integer> servers) throws IOException {
        final int port = ports.next();
        return serve(
                port,
                "haproxy",
                "-db",
                "-f",
                write(PeerSettings.haproxy(port, servers, 1)).toString());
    }

    URI invocations(final int frontEnd, final String function) {
        return HttpCaller.invocations(cluster().frontEnds().url(frontEnd), function);
    }

    void killLeader() {
        final NodeView leader = leader();
        strike(Signal.KILL, cluster().node(cluster().awaitLeader(LIMIT)));
        awaitLeaderAfter(leader.term());
    }

    private Path write(final String text) throws IOException {
        return Files.writeString(newScratchDirectory().resolve("file"), text);
    }

    private URI serve(final int port, final String... command) throws IOException {
        final Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        own(process::destroyForcibly);
        await(command[0] + " to listen", () -> PeerSettings.listens(port));
        return URI.create("http://127.0.0.1:" + port + '/');
    }
}
