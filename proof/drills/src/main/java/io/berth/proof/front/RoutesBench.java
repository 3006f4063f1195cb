package io.berth.proof.front;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.bench.Target;
import io.berth.bench.latency.PairedRatio;
import io.berth.bench.latency.RoundRunner.Results;
import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.manifest.FunctionRuntime;
import io.berth.proof.process.ProcessFunctions;
import io.berth.routes.HostNames;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Calls one Node function through Invoke and through a site with 1,000 routes, in turns. */
public final class RoutesBench extends HttpBench {
    private static final String FUNCTION = "items";

    private static final String PATH = "/group7/things42/123";
    private static final int ROUTES = 1_000;
    private static final int CONNECTIONS = 8;
    private static final double MOST_RATIO = 1.1;

    /** Returns the event only on request, so that the benchmark can send the same one to Invoke. */
    private static final String SOURCE =
"""
exports.handler = async (event) => ({
  statusCode: 200,
  body: event.headers?.echo ? JSON.stringify(event, (key, value) => key === "echo" ? undefined : value) : "ok",
});
""";

    private record Subject(String name, Wrk wrk, URI url) {}

    public RoutesBench(final int rounds, final int warmUpS, final Consumer<String> steps) {
        super(rounds, warmUpS, steps);
    }

    public List<Target> run() throws IOException {
        final List<Subject> subjects = setUp();
        for (final Subject subject : subjects) {
            step("warming up " + subject.name);
            subject.wrk.run(subject.url, CONNECTIONS, warmUpS);
        }
        final Results<Subject, Turn> alone =
                rounds(0, rounds).run("one caller", subjects, subject -> turn(subject, 1));
        final Results<Subject, Turn> together =
                rounds(0, rounds)
                        .run(
                                CONNECTIONS + " callers",
                                subjects,
                                subject -> turn(subject, CONNECTIONS));
        final List<Target> targets = new ArrayList<>();
        compare(
                targets,
                subjects,
                "p50 of one caller",
                subject -> alone.figures(subject, turn -> 1e3 * turn.p50Ms()));
        compare(
                targets,
                subjects,
                "time per call of " + CONNECTIONS + " callers",
                subject -> together.figures(subject, turn -> 1e6 / turn.callsPerSecond()));
        return targets;
    }

    private List<Subject> setUp() throws IOException {
        final Path scratch = newScratchDirectory();
        startWithFrontEnds(1);
        createFunction(
                ProcessFunctions.script(
                        cluster(),
                        FunctionSettings.defaults(TENANT, FUNCTION),
                        FunctionRuntime.NODE,
                        SOURCE));
        operator()
                .sites()
                .change(
                        TENANT,
                        "add routes",
                        sites ->
                                Stream.of(PayloadFormat.V1, PayloadFormat.V2)
                                        .map(RoutesBench::siteOf)
                                        .forEach(site -> sites.put(site.name(), site)));
        final String base = cluster().frontEnds().url(0);
        final URI invoke = HttpCaller.invocations(base, FUNCTION);
        final List<Subject> subjects =
                new ArrayList<>(
                        List.of(
                                new Subject(
                                        "Invoke with one byte",
                                        wrk(scratch, HttpCaller.PAYLOAD, null),
                                        invoke)));
        for (final PayloadFormat format : List.of(PayloadFormat.V1, PayloadFormat.V2)) {
            subjects.add(
                    new Subject(
                            "Invoke with event " + format,
                            wrk(scratch, eventAt(URI.create(base), format), null),
                            invoke));
            subjects.add(
                    new Subject(
                            "route " + format,
                            wrk(scratch, HttpCaller.PAYLOAD, hostOf(format)),
                            URI.create(base + PATH)));
        }
        return subjects;
    }

    private Wrk wrk(final Path scratch, final String payload, final String host)
            throws IOException {
        return own(new Wrk(Files.createTempDirectory(scratch, "wrk"), payload, host));
    }

    private static String hostOf(final PayloadFormat format) {
        return HostNames.of(HostNames.labelOf(format.name()), TENANT, HostNames.LOCAL_DOMAIN);
    }

    private static Site siteOf(final PayloadFormat format) {
        return Site.empty(HostNames.labelOf(format.name()))
                .withRoutes(
                        IntStream.range(0, ROUTES)
                                .mapToObj(
                                        i ->
                                                new HttpRoute(
                                                        "POST",
                                                        "/group%d/things%d/{id}"
                                                                .formatted(i / 100, i % 100),
                                                        FUNCTION,
                                                        format))
                                .toList());
    }

    /**
     * Uses a socket, because Java's HTTP clients neither resolve the host nor let a caller set it.
     */
    private static String eventAt(final URI frontEnd, final PayloadFormat format)
            throws IOException {
        try (Socket socket = new Socket(frontEnd.getHost(), frontEnd.getPort())) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            socket.getOutputStream()
                    .write(
                            "POST %s HTTP/1.0\r\necho: 1\r\nHost: %s\r\nContent-Length: 1\r\n\r\n%s"
                                    .formatted(PATH, hostOf(format), HttpCaller.PAYLOAD)
                                    .getBytes(UTF_8));
            final String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            if (!response.startsWith("HTTP/1.1 200")) {
                throw new Failure(
                        "the route does not work: " + response.lines().findFirst().orElse(""));
            }
            return response.substring(response.indexOf("\r\n\r\n")).strip();
        }
    }

    private static Turn turn(final Subject subject, final int connections) throws IOException {
        final Turn turn = subject.wrk.run(subject.url, connections, 1);
        if (turn.failed() > 0 || turn.callsPerSecond() == 0) {
            throw new Failure(subject.name + ": " + turn.failed() + " calls failed in one turn");
        }
        return turn;
    }

    private static void compare(
            final List<Target> targets,
            final List<Subject> subjects,
            final String what,
            final Function<Subject, double[]> figures) {
        for (final Subject subject : subjects) {
            targets.add(
                    PairedRatio.of(figures.apply(subject))
                            .unbounded(what + ", us: " + subject.name));
        }
        for (int i = 2; i < subjects.size(); i += 2) {
            final Subject route = subjects.get(i);
            for (final Subject invoke : List.of(subjects.get(i - 1), subjects.get(0))) {
                targets.add(
                        PairedRatio.of(figures.apply(route), figures.apply(invoke))
                                .atMost(
                                        MOST_RATIO,
                                        what + ": " + route.name + " to " + invoke.name));
            }
        }
    }
}
