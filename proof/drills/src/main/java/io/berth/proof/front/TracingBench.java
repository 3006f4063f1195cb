package io.berth.proof.front;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.HttpServer;
import io.berth.bench.Target;
import io.berth.bench.latency.PairedRatio;
import io.berth.front.trace.TraceSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** Measures a front end without tracing and one that samples 1 % of its calls, in turns. */
public final class TracingBench extends HttpBench {
    private static final String HOST = "127.0.0.1";

    /** An attribute that only one span of each call has. */
    private static final String ONCE_A_CALL = "berth.trigger";

    private static final double SHARE = 0.01;
    private static final double LEAST_RATIO = 0.97;

    /** Several export periods, so that little of the export's cost falls into the other's turn. */
    private static final int TURN_S = 3;

    private final LongAdder exportedCalls = new LongAdder();

    public TracingBench(final int rounds, final int warmUpS, final Consumer<String> steps) {
        super(rounds, warmUpS, steps);
    }

    public List<Target> run() throws IOException {
        final Path scratch = newScratchDirectory();
        startWithFrontEnds(2);
        final Wrk wrk = own(new Wrk(scratch, HttpCaller.PAYLOAD));
        cluster()
                .frontEnds()
                .restart(
                        1,
                        Map.of(
                                TraceSettings.ENDPOINT,
                                startCollector(),
                                TraceSettings.SAMPLE,
                                Double.toString(SHARE)));
        final URI plain = functionOf(0, "plain");
        final URI traced = functionOf(1, "traced");
        step("warming up");
        wrk.callsPerSecond(plain, warmUpS);
        double tracedCalls = wrk.callsPerSecond(traced, warmUpS) * warmUpS;
        final Map<URI, double[]> rates =
                rounds(0, rounds)
                        .figures(
                                "tracing",
                                List.of(plain, traced),
                                url -> wrk.callsPerSecond(url, TURN_S));
        final double[] off = rates.get(plain);
        final double[] on = rates.get(traced);
        tracedCalls += Arrays.stream(on).sum() * TURN_S;
        final double share = exportedCalls.sum() / tracedCalls;
        return List.of(
                PairedRatio.of(off).unbounded("calls/s without tracing"),
                PairedRatio.of(on).unbounded("calls/s at 1 % sampling"),
                new Target(
                        "calls that reached the collector",
                        "about 1 %",
                        String.format(Locale.ROOT, "%.2f %%", 100 * share),
                        Math.abs(share / SHARE - 1) < 0.2),
                PairedRatio.of(on, off).atLeast(LEAST_RATIO, "1 % sampling to no tracing"));
    }

    /** Starts a receiver that only counts traces, because a real one would compete for the CPUs. */
    private String startCollector() throws IOException {
        final HttpServer collector = HttpServer.create(new InetSocketAddress(HOST, 0), 0);
        collector.createContext(
                "/v1/traces",
                exchange -> {
                    final String export =
                            new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1);

                    for (int at = export.indexOf(ONCE_A_CALL);
                            at >= 0;
                            at = export.indexOf(ONCE_A_CALL, at + 1)) {
                        exportedCalls.increment();
                    }
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        collector.start();
        own(() -> collector.stop(0));
        return HOST + ':' + collector.getAddress().getPort();
    }

    /** Each front end gets a function of its own, so that no turn begins by recalling bookings. */
    private URI functionOf(final int frontEnd, final String name) {
        createFunction(provisioned(TENANT, name, Wrk.CONNECTIONS));
        return HttpCaller.invocations(cluster().frontEnds().url(frontEnd), name);
    }
}
