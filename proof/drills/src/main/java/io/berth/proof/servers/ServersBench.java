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

    /** The host of the route to the attached servers. */
    static final String HOST = HostNames.of(FUNCTION, TENANT, HostNames.LOCAL_DOMAIN);

    private static final int CALLERS = 64;

    private final FreePorts ports = new FreePorts();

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
        final int frontEnds =
                part == Part.QUEUE ? QueueCases.FRONT_ENDS : part == Part.KEYS ? 2 : 1;
        // As in an installation, each host's front end and worker share a process. Only the queue's
        // front ends run alone, because a worker merely checks its servers.
        final LocalClusterContext context =
                newCluster()
                        .records(false)
                        .separate(part == Part.QUEUE)
                        .workers(part == Part.KEYS ? frontEnds : 1)
                        .workersHaveRoom();
        start(context.frontEnds(frontEnds), ClusterStarter.WARM_UP);
        return switch (part) {
            case QUEUE -> new QueueCases(this).run(time);
            case WIRE -> wire(time);
            case KEYS -> new KeyCases(this, arrivals(new Random(1))).run(time);
        };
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
        final int port = ports.next();
        final Path settings = write(PeerSettings.haproxy(port, servers, slots));
        return serve(port, "haproxy", "-db", "-f", settings.toString());
    }

    private URI nginx(final int port, final String settings) throws IOException {
        final Path file = write(settings);
        return serve(port, "nginx", "-p", file.getParent().toString(), "-c", file.toString());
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
