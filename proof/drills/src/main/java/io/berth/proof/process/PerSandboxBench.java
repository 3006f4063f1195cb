package io.berth.proof.process;

import io.berth.bench.latency.PairedRatio;
import io.berth.client.AdminClient;
import io.berth.client.BerthClient;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.InvocationFuture;
import io.berth.client.InvokeClientContext;
import io.berth.client.protocol.ClientSettings;
import io.berth.errors.Failure;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.rounds.BenchHarness;
import io.berth.proof.watch.ProcFiles;
import io.berth.worker.runtime.HostPrograms;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Compares bursts of sleeping calls in multi-slot sandboxes with one synthetic sandbox per call.
 */
public final class PerSandboxBench extends BenchHarness {
    private static final String TENANT = "bench";
    private static final int SLOTS = AdminClient.MAX_PER_SANDBOX;
    private static final int MEMORY_MB = 128;
    private static final int WARM_UP_ROUNDS = 8;

    /** Enough bursts for each sandbox process's JIT compiler, which needs thousands of calls. */
    private static final int WARM_UP_BURSTS = 200;

    private static final byte[] NO_WAIT = {'0'};

    /** The payload: the time to sleep in microseconds, which is also valid JSON. */
    private static final byte[] WAIT = "100000".getBytes(StandardCharsets.US_ASCII);

    private static final String PYTHON =
            "import time\ndef handler(us, context):\n    time.sleep(us / 1e6)\n";
    private static final String NODE =
            "exports.handler = (us) => new Promise((done) => setTimeout(done, us / 1000));";

    private final int calls;
    private final List<Subject> subjects = new ArrayList<>();
    private BerthClient client;

    /**
     * The measurements of one function.
     *
     * @param ms the median time from a burst's first call to its last result.
     * @param ratio that time relative to the baseline in the first row.
     * @param countedMb the worker memory that the function's sandboxes reserve.
     * @param privateMb the private memory of its processes after a burst; 0 for synthetic ones.
     */
    public record Row(
            String function,
            int sandboxes,
            int perSandbox,
            double ms,
            PairedRatio ratio,
            long countedMb,
            long privateMb) {}

    private record Subject(String name, int perSandbox, long privateMb) {}

    public PerSandboxBench(final int calls, final Consumer<String> steps) {
        super(steps);
        this.calls = calls;
    }

    /** Measures the functions in alternation. Skips Node or Python if it is not installed. */
    public List<Row> run(final int rounds) {
        start(
                new LocalClusterContext()
                        .nodes(1)
                        .workers(1)
                        .workerJvmOption("-XX:TieredStopAtLevel=4")
                        // Their memory would count as the function's.
                        .workerProperty("berth.worker.spares", "0")
                        .workerMaxSandboxes(4 * calls)
                        .workerMemoryMb(4 * calls * MEMORY_MB));
        setTenant(TENANT, 10 * calls);
        client =
                own(
                        BerthClient.connect(
                                new InvokeClientContext()
                                        .ingressEndpoints(cluster().ingress())
                                        .settings(
                                                ClientSettings.defaults()
                                                        .withSlots(
                                                                ClientSettings.MAX_SLOTS, calls))));
        add(function("floor"), 1);
        add(function("synthetic"), SLOTS);
        addScript("node", FunctionRuntime.NODE, NODE);
        addScript("python3", FunctionRuntime.PYTHON, PYTHON);
        final Map<Subject, double[]> ms =
                rounds(WARM_UP_ROUNDS, rounds)
                        .figures("bursts", subjects, subject -> burstMs(subject.name, WAIT));
        final double[] floorMs = ms.get(subjects.get(0));
        return subjects.stream().map(subject -> row(subject, ms.get(subject), floorMs)).toList();
    }

    private static FunctionSettings function(final String name) {
        return provisioned(TENANT, name, 0).with(s -> s.memoryMb = MEMORY_MB);
    }

    private void addScript(
            final String program, final FunctionRuntime runtime, final String source) {
        if (!HostPrograms.onPath(program).isEmpty()) {
            add(ProcessFunctions.script(cluster(), function(program), runtime, source), SLOTS);
        }
    }

    private void add(final FunctionSettings function, final int perSandbox) {
        final String name = function.name();
        final int sandboxes = (calls + perSandbox - 1) / perSandbox;
        final long bytesBefore = privateBytes();
        step("starting %d sandboxes of %s", sandboxes, name);
        createFunction(function);
        operator().setPerSandbox(TENANT, name, perSandbox);
        createFunction(
                function.with(
                        s -> {
                            s.provisionedConcurrency = sandboxes;
                            s.reservedConcurrency = (long) sandboxes * perSandbox;
                        }));
        await(
                "the sandboxes of " + name,
                () -> operator().describeFunction(TENANT, name).idle() >= sandboxes);
        for (int i = 0; i < WARM_UP_BURSTS; i++) {
            burstMs(name, NO_WAIT);
        }
        subjects.add(
                new Subject(name, perSandbox, Math.max(0, privateBytes() - bytesBefore) >> 20));
    }

    private long privateBytes() {
        return cluster().worker(0).handle().stream()
                .flatMap(ProcessHandle::descendants)
                .mapToLong(process -> new ProcFiles(process.pid()).status().anonymous())
                .sum();
    }

    private double burstMs(final String name, final byte[] wait) {
        final String function = TENANT + "/" + name;
        final long fromNs = System.nanoTime();
        for (final InvocationFuture call :
                Stream.generate(() -> client.invoke(function, wait)).limit(calls).toList()) {
            if (!call.join().isOk()) {
                throw new Failure(call.join().toString());
            }
        }
        return (System.nanoTime() - fromNs) / 1e6;
    }

    private Row row(final Subject subject, final double[] ms, final double[] floorMs) {
        final FunctionInfo function = operator().describeFunction(TENANT, subject.name);
        final int sandboxes = function.idle() + function.busy();
        return new Row(
                subject.name,
                sandboxes,
                subject.perSandbox,
                PairedRatio.of(ms).median(),
                PairedRatio.of(ms, floorMs),
                (long) sandboxes * MEMORY_MB,
                subject.privateMb);
    }
}
