package io.berth.proof.front;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.bench.Target;
import io.berth.bench.latency.PairedRatio;
import io.berth.bench.latency.RoundRunner.Results;
import io.berth.client.BerthClient;
import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.process.ProcessFunctions;
import io.berth.proof.watch.ProcFiles;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** Measures a front end and its baselines in alternating turns. */
public final class FrontEndBench extends HttpBench {
    private static final String SYNTHETIC = "Berth, synthetic function";
    private static final String NODE = "Berth, Node function";
    private static final String SHARED = "Berth, Node function, 64 per sandbox";
    private static final String BARE = "bare Netty";
    private static final String OFFLINE = "serverless-offline";
    private static final int CALLS_A_TURN = 1_000;
    private static final int OPEN_CONNECTIONS = 2_000;
    private static final long MIB = 1 << 20;

    private final Path serverless;
    private final Map<String, URI> subjects = new LinkedHashMap<>();
    private final List<Target> targets = new ArrayList<>();

    /** {@code serverless} is the npm install directory, or null to skip the Node comparison. */
    public FrontEndBench(
            final int rounds,
            final int warmUpS,
            final Path serverless,
            final Consumer<String> steps) {
        super(rounds, warmUpS, steps);
        if (serverless != null && !Files.exists(serverless.resolve(ServerlessOffline.PROGRAM))) {
            throw new UserError(
                    "--serverless: run 'npm install serverless@3 serverless-offline@13' in "
                            + serverless
                            + " first");
        }
        this.serverless = serverless;
    }

    public List<Target> run() throws IOException {
        final Path scratch = newScratchDirectory();
        final LocalClusterContext context = startWithFrontEnds(1);
        createFunction(provisioned(TENANT, "synthetic", Wrk.CONNECTIONS));
        subjects.put(SYNTHETIC, HttpCaller.invocations(cluster().frontEnds().url(0), "synthetic"));
        final int port = new FreePorts().next();
        cluster()
                .start(
                        cluster()
                                .addClient(
                                        "bare",
                                        BareServer.class.getName(),
                                        context.frontEndJvmOptions(),
                                        false,
                                        Map.of(BareServer.PORT, Integer.toString(port))));
        subjects.put(BARE, HttpCaller.invocations("http://127.0.0.1:" + port, "none"));
        final Wrk wrk = own(new Wrk(scratch, HttpCaller.PAYLOAD));
        warmUp(wrk, SYNTHETIC);
        warmUp(wrk, BARE);
        measureLatency();
        measureMemory();
        if (serverless != null) {
            startNodeFunctions(scratch);
            warmUp(wrk, SHARED);
            warmUp(wrk, NODE);
            warmUp(wrk, OFFLINE);
        }
        measureRates(wrk);
        return targets;
    }

    private void startNodeFunctions(final Path scratch) throws IOException {
        final FunctionSettings echo =
                ProcessFunctions.script(
                        cluster(),
                        FunctionSettings.defaults(TENANT, "echo"),
                        FunctionRuntime.NODE,
                        "exports.handler = async (event) => ({ event });\n");
        Files.copy(cluster().directory().resolve("app.js"), scratch.resolve("app.js"));
        createFunction(echo);
        createFunction(echo.with(copy -> copy.name = "shared"));
        operator().setPerSandbox(TENANT, "shared", Wrk.CONNECTIONS);
        subjects.put(SHARED, HttpCaller.invocations(cluster().frontEnds().url(0), "shared"));
        subjects.put(NODE, HttpCaller.invocations(cluster().frontEnds().url(0), "echo"));
        final int port = new FreePorts().next();
        final ServerlessOffline offline = own(new ServerlessOffline(serverless, scratch, port));
        subjects.put(OFFLINE, HttpCaller.invocations("http://127.0.0.1:" + port, "echo"));
        await(
                OFFLINE,
                () -> {
                    offline.failIfEnded();
                    return answers(OFFLINE);
                });
    }

    private boolean answers(final String subject) {
        try (HttpCaller caller = new HttpCaller(subjects.get(subject))) {
            caller.call();
            return true;
        } catch (final Failure ex) {
            if (ex.getCause() instanceof ConnectException) {
                return false;
            }
            throw ex;
        }
    }

    private void warmUp(final Wrk wrk, final String subject) throws IOException {
        step("warming up " + subject);
        await(subject, () -> answers(subject));
        wrk.callsPerSecond(subjects.get(subject), warmUpS);
    }

    private void measureLatency() {

        final byte[] payload = HttpCaller.PAYLOAD.getBytes(UTF_8);
        final double[] direct;
        final double[] more = new double[rounds];
        try (BerthClient client = BerthClient.connect(cluster().ingress());
                HttpCaller http = new HttpCaller(subjects.get(SYNTHETIC))) {
            final Runnable byClient =
                    () -> client.invoke(TENANT + "/synthetic", payload).join().orThrow();
            final Runnable overHttp = http::call;
            final Results<Runnable, Double> us =
                    rounds(rounds, rounds)
                            .run(
                                    "one call at a time",
                                    List.of(byClient, overHttp),
                                    FrontEndBench::medianUs);
            direct = us.figures(byClient, Double::doubleValue);
            Arrays.setAll(more, round -> us.of(overHttp).get(round) - direct[round]);
        }
        figure("us of a call by the Aeron client, p50", PairedRatio.of(direct).text());
        targets.add(PairedRatio.of(more).atMost(400, "us more over HTTP, p50"));
    }

    private static double medianUs(final Runnable call) {
        final long[] tookNs = new long[CALLS_A_TURN];
        for (int i = 0; i < tookNs.length; i++) {
            final long startNs = System.nanoTime();
            call.run();
            tookNs[i] = System.nanoTime() - startNs;
        }
        Arrays.sort(tookNs);
        return tookNs[tookNs.length / 2] / 1e3;
    }

    private void measureMemory() {
        step("open connections");
        final ProcFiles process =
                new ProcFiles(
                        cluster().frontEnds().processes().get(0).identity().orElseThrow().pid());
        final ProcFiles.Status before = process.status();
        final List<HttpCaller> callers =
                Stream.generate(() -> new HttpCaller(subjects.get(SYNTHETIC)))
                        .limit(OPEN_CONNECTIONS)
                        .toList();
        try {
            callers.forEach(HttpCaller::call);
            final ProcFiles.Status open = process.status();
            figure(
                    "MiB of the front end with 2,000 connections",
                    "%s (%s without), %s threads"
                            .formatted(open.rss() / MIB, before.rss() / MIB, open.threads()));
        } finally {
            CloseHelper.closeAll(callers);
        }
    }

    private void measureRates(final Wrk wrk) throws IOException {
        final Map<String, double[]> rates =
                rounds(0, rounds)
                        .figures(
                                "64 connections",
                                List.copyOf(subjects.keySet()),
                                subject -> rate(wrk, subject));
        rates.forEach((subject, all) -> figure("calls/s: " + subject, PairedRatio.of(all).text()));
        figure(SYNTHETIC + " to " + BARE, ratio(rates.get(SYNTHETIC), rates.get(BARE)).text());
        if (serverless != null) {
            for (final String own : List.of(SYNTHETIC, SHARED, NODE)) {
                targets.add(
                        ratio(rates.get(own), rates.get(OFFLINE))
                                .atLeast(10, own + " to " + OFFLINE));
            }
        }
    }

    private double rate(final Wrk wrk, final String subject) throws IOException {
        final double rate = wrk.callsPerSecond(subjects.get(subject), 1);
        // Let the server finish its backlog, which would otherwise slow the next server.
        await(subject, () -> answers(subject));
        return rate;
    }

    private static PairedRatio ratio(final double[] of, final double[] to) {
        if (Arrays.stream(to).anyMatch(rate -> rate == 0)) {
            throw new Failure("a server completed no call in its turn: use a longer --warm-up");
        }
        return PairedRatio.of(of, to);
    }

    private void figure(final String name, final String measured) {
        targets.add(new Target(name, "-", measured, true));
    }
}
