package io.berth.proof.servers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.bench.Target;
import io.berth.bench.latency.PairedRatio;
import io.berth.bench.latency.RoundRunner.Results;
import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.ops.BerthCommand;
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
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Compares attached servers behind Berth with the same servers behind HAProxy and nginx. */
public final class ServersBench extends BenchHarness {
    static final String TENANT = "default";
    private static final String FUNCTION = "servers";

    /** The host of the route to the attached servers. */
    static final String HOST = HostNames.of(FUNCTION, TENANT, HostNames.LOCAL_DOMAIN);

    private static final int CALLERS = 64;

    private final FreePorts ports = new FreePorts();

    /** The benchmarks, each of which needs a cluster of its own. */
    public enum Part {
        QUEUE,
        WIRE,
        KEYS,
        TEAMS,
        PREFIXES,
        MODELS
    }

    public ServersBench(final Consumer<String> steps) {
        super(steps);
    }

    /** {@code time} is how long the part measures, without its warm-up. */
    public List<Target> run(final Part part, final Duration time) throws IOException {
        final int frontEnds =
                switch (part) {
                    case QUEUE -> QueueCases.FRONT_ENDS;
                    case TEAMS, PREFIXES -> TeamCases.FRONT_ENDS;
                    case KEYS -> 2;
                    case WIRE, MODELS -> 1;
                };
        // As in an installation, each host's front end and worker share a process. Three or more
        // front ends run alone, because a worker merely checks its servers.
        final LocalClusterContext context =
                newCluster()
                        .records(false)
                        .separate(frontEnds > 2)
                        .workers(part == Part.KEYS ? frontEnds : 1)
                        .workersHaveRoom();
        start(context.frontEnds(frontEnds), ClusterStarter.WARM_UP);
        return switch (part) {
            case QUEUE -> new QueueCases(this).run(time);
            case WIRE -> wire(time);
            case TEAMS -> new TeamCases(this).run(time);
            case PREFIXES -> new PrefixCases(this).run(time);
            case MODELS -> models(time);
            case KEYS -> new KeyCases(this, arrivals(new Random(1))).run(time);
        };
    }

    boolean isStopped() {
        return isClosed();
    }

    Arrivals arrivals(final Random random) {
        return new Arrivals(random, this::isClosed);
    }

    private List<Target> wire(final Duration time) throws IOException {
        final List<Integer> servers = List.of(ports.next(), ports.next());
        nginx(servers.get(1), PeerSettings.emptyServers(servers));
        final int port = ports.next();
        final URI nginx = nginx(port, PeerSettings.nginx(port, servers, "127.0.0.1"));
        final URI haproxy = haproxy(servers, CALLERS);
        final URI berth = attach(servers, CALLERS, 1).get(0);
        final Wrk wrk = own(new Wrk(newScratchDirectory(), "{\"name\":\"a\"}", HOST));
        step("warming up");
        wrk.run(nginx, CALLERS, 2);
        wrk.run(haproxy, CALLERS, 2);
        wrk.run(berth, CALLERS, 25);
        final int turnS = 2;
        final List<URI> sides = List.of(berth, haproxy, nginx);
        final Results<URI, Turn> turns =
                rounds(0, (int) Math.max(5, time.toSeconds() / turnS / sides.size()))
                        .run(
                                CALLERS + " callers",
                                sides,
                                url -> whole(wrk.run(url, CALLERS, turnS)));
        final double[] ours = turns.figures(berth, Turn::callsPerSecond);
        final List<Target> targets = new ArrayList<>();
        targets.add(PairedRatio.of(ours).unbounded("calls/s: Berth"));
        for (final URI peer : List.of(haproxy, nginx)) {
            final String name = peer.equals(nginx) ? "nginx" : "HAProxy";
            final double[] theirs = turns.figures(peer, Turn::callsPerSecond);
            targets.add(PairedRatio.of(theirs).unbounded("calls/s: " + name));
            targets.add(PairedRatio.of(ours, theirs).atLeast(0.85, "calls/s: Berth to " + name));
            targets.add(
                    PairedRatio.of(
                                    turns.figures(berth, Turn::p99Ms),
                                    turns.figures(peer, Turn::p99Ms))
                            .unbounded("p99: Berth to " + name));
        }
        return targets;
    }

    /**
     * Compares the CPU time of a long chat request that is routed by its model with that of passing
     * it through.
     */
    private List<Target> models(final Duration time) throws IOException {
        final List<Integer> servers = List.of(ports.next(), ports.next());
        nginx(servers.get(1), PeerSettings.emptyServers(servers));
        final String listed =
                "servers: [{url: '127.0.0.1:%d', slots: 64, models: %s}]\nallow-duplicate: true\n";
        apply("routed", "protocol: openai\n" + listed.formatted(servers.get(0), "[alpha, beta]"));
        apply("passed", listed.formatted(servers.get(0), "[]"));
        final String body = PrefixCases.chat(new Random(1), 100_000);
        final List<Integer> peers = List.of(ports.next(), ports.next());
        final String plain = PeerSettings.haproxy(peers.get(1), servers.subList(0, 1), CALLERS);
        final Process reader =
                haproxy(
                        peers.get(0),
                        reading(PeerSettings.haproxy(peers.get(0), servers.subList(0, 1), CALLERS))
                                + "    http-request deny unless { req.body,json_query('$.model') -m str alpha beta }\n");
        final List<ProcessHandle> berth =
                cluster().processes().flatMap(process -> process.handle().stream()).toList();
        final List<Way> ways =
                List.of(
                        way("routed", frontEnd(0), body, berth),
                        way("passed", frontEnd(0), body, berth),
                        way("", peers.get(0), body, List.of(reader.toHandle())),
                        way(
                                "",
                                peers.get(1),
                                body,
                                List.of(haproxy(peers.get(1), plain).toHandle())));
        step("warming up");
        for (final Way way : ways) {
            way.cpuUs(way.processes.size() > 1 ? 20 : 2);
        }
        final Results<Way, Double> turns =
                rounds(0, (int) Math.max(5, time.toSeconds() / 2 / ways.size()))
                        .run("bodies of 100 kB", ways, way -> way.cpuUs(2));
        final List<double[]> us =
                ways.stream().map(way -> turns.figures(way, Double::doubleValue)).toList();
        return List.of(
                PairedRatio.of(us.get(0)).unbounded("CPU us for a routed request: Berth"),
                PairedRatio.of(us.get(2)).unbounded("CPU us for a routed request: HAProxy"),
                PairedRatio.of(us.get(0), us.get(1))
                        .atMost(1.3, "CPU time, routed to passed through: Berth"),
                PairedRatio.of(us.get(2), us.get(3))
                        .unbounded("CPU time, routed to passed through: HAProxy"));
    }

    /** A proxy's processes, and the load for them. */
    private record Way(Wrk wrk, URI url, List<ProcessHandle> processes) {
        double cpuUs(final int seconds) throws IOException {
            final long beforeNs = cpuNs();
            final Turn turn = whole(wrk.run(url, 8, seconds));
            return (cpuNs() - beforeNs) / 1e3 / (turn.callsPerSecond() * seconds);
        }

        private long cpuNs() {
            return processes.stream()
                    .mapToLong(one -> one.info().totalCpuDuration().orElseThrow().toNanos())
                    .sum();
        }
    }

    private Way way(
            final String pool,
            final int port,
            final String body,
            final List<ProcessHandle> processes)
            throws IOException {
        return new Way(
                own(new Wrk(newScratchDirectory(), body, pool.isEmpty() ? null : hostOf(pool))),
                urlOf(port),
                processes);
    }

    /** Lets HAProxy's rules read a body of up to 128 KiB. */
    static String reading(final String settings) {
        return settings.replace("global\n", "global\n    tune.bufsize 131072\n")
                + "    option http-buffer-request\n";
    }

    static String hostOf(final String pool) {
        return HostNames.of(pool, TENANT, HostNames.LOCAL_DOMAIN);
    }

    int frontEnd(final int index) {
        return URI.create(cluster().frontEnds().url(index)).getPort();
    }

    /** Runs {@code berth apply} for a pool with these further lines. */
    void apply(final String pool, final String lines) throws IOException {
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        final PrintStream out = new PrintStream(said, true, UTF_8);
        if (BerthCommand.execute(
                        out,
                        out,
                        "apply",
                        write("pool: " + pool + '\n' + lines).toString(),
                        "--dir",
                        cluster().directory().toString())
                != 0) {
            throw new Failure("cannot create the pool: " + said.toString(UTF_8).strip());
        }
    }

    /**
     * Starts an HAProxy with the usual settings as {@code edit} changes them, and returns its port.
     */
    int haproxy(final List<Integer> servers, final int slots, final UnaryOperator<String> edit)
            throws IOException {
        final int port = ports.next();
        haproxy(port, edit.apply(PeerSettings.haproxy(port, servers, slots)));
        return port;
    }

    private Process haproxy(final int port, final String settings) throws IOException {
        return serve(port, "haproxy", "-db", "-f", write(settings).toString());
    }

    private static Turn whole(final Turn turn) {
        if (turn.failed() > 0) {
            throw new Failure(turn.failed() + " calls failed in one turn");
        }
        return turn;
    }

    /** Attaches the servers to a route, and returns the front ends once each of them serves it. */
    List<URI> attach(final List<Integer> servers, final int slots, final int frontEnds)
            throws IOException {
        createFunction(
                FunctionSettings.defaults(TENANT, FUNCTION)
                        .with(
                                settings -> {
                                    settings.kind = SandboxKind.SERVER;
                                    settings.code = PassThrough.CODE;
                                    settings.memoryMb = 1;
                                }));
        for (final int port : servers) {
            final ServerAddress address = new ServerAddress("127.0.0.1:" + port, "");
            operator().ask(admin -> admin.servers().attach(TENANT, FUNCTION, address, slots));
        }
        final HttpRoute route =
                new HttpRoute(HttpRoute.ANY, HttpRoute.DEFAULT, FUNCTION, PayloadFormat.HTTP);
        final Site site = Site.empty(FUNCTION).withRoutes(List.of(route));
        operator().sites().change(TENANT, "add a route", sites -> sites.put(site.name(), site));
        final List<URI> urls = new ArrayList<>();
        for (int i = 0; i < frontEnds; i++) {
            urls.add(URI.create(cluster().frontEnds().url(i) + '/'));
            try (RouteCaller caller = new RouteCaller(urls.get(i).getPort())) {
                await("the route to reach a server", () -> caller.call(0) != null);
            }
        }
        return urls;
    }

    /** Starts an HAProxy that sends each server up to {@code slots} requests at once. */
    URI haproxy(final List<Integer> servers, final int slots) throws IOException {
        return urlOf(haproxy(servers, slots, UnaryOperator.identity()));
    }

    private URI nginx(final int port, final String settings) throws IOException {
        final Path file = write(settings);
        serve(port, "nginx", "-p", file.getParent().toString(), "-c", file.toString());
        return urlOf(port);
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

    private Process serve(final int port, final String... command) throws IOException {
        final Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        own(process::destroyForcibly);
        await(command[0] + " to listen", () -> PeerSettings.listens(port));
        return process;
    }

    private static URI urlOf(final int port) {
        return URI.create("http://127.0.0.1:" + port + '/');
    }
}
