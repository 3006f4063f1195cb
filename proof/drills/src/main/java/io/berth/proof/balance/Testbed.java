package io.berth.proof.balance;

import io.berth.aws.FunctionName;
import io.berth.catalog.Change;
import io.berth.client.CellStatus;
import io.berth.client.DeployOptions;
import io.berth.client.FunctionSettings;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.ProcessPlaces;
import io.berth.proof.front.HttpCaller;
import io.berth.proof.front.Wrk;
import io.berth.proof.partition.NetworkNamespaces;
import io.berth.proof.process.ProcessFunctions;
import io.berth.proof.rounds.BenchHarness;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A cluster with the settings of {@code berth cluster start}, and the benchmark's other programs.
 */
final class Testbed extends BenchHarness {
    private static final int WORKER_MEMORY_MB = 8_192;
    private static final String WORKER = "worker-0";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Host host;
    private Path scratch;
    private long stepsPerSecond;
    private ProcessPlaces places = ProcessPlaces.LOOPBACK;

    Testbed(final Host host, final Consumer<String> steps) {
        super(steps);
        this.host = host;
    }

    /** Creates the directory for the files of the peers and of wrk. */
    void prepare() throws IOException {
        scratch = newScratchDirectory();
    }

    void start(final Part.Layout layout) throws IOException {
        prepare();
        if (layout.isPinned()) {
            // Calibrate before the cluster starts, while the machine is still quiet.
            stepsPerSecond =
                    Long.parseLong(host.run(host.program("python3"), "-c", Scripts.CALIBRATION));
        }
        if (layout.hosting() == Part.Hosting.TWO_HOSTS) {
            places = own(NetworkNamespaces.create(List.of(WORKER))).placesOf("");
        }
        start(
                newCluster()
                        .records(false)
                        .workers(layout.workers())
                        .frontEnds(layout.frontEnds())
                        .separate(layout.hosting() != Part.Hosting.COMBINED)
                        .places(places)
                        .workerMemoryMb(WORKER_MEMORY_MB),
                ClusterStarter.WARM_UP);
        for (int worker = 0; layout.isPinned() && worker < layout.workers(); worker++) {
            pin(worker);
        }
    }

    /** Returns the address of the first worker's host. */
    String workerHost() {
        return places.host(WORKER);
    }

    /** Wraps a command so that it runs on that host. */
    List<String> onWorkerHost(final String... command) {
        return Stream.concat(places.launcher(WORKER).stream(), Stream.of(command)).toList();
    }

    /** Pins a worker to its CPU. Its sandboxes inherit the affinity. */
    private void pin(final int worker) {
        final LocalProcess process = cluster().worker(worker);
        final String pid = Long.toString(process.identity().orElseThrow().pid());
        await(
                "taskset to pin " + process.name(),
                () -> {
                    try {
                        host.run(
                                host.program("taskset"), "-a", "-c", "-p", host.cpuOf(worker), pid);
                        return true;
                    } catch (final IOException threadHasEnded) {
                        cluster().failIfEnded(List.of(process));
                        return false;
                    }
                });
    }

    /** Waits until the cluster has finished the last turn's work, such as starting sandboxes. */
    void awaitIdle() {
        await(
                "the cluster to become idle",
                () -> {
                    final CellStatus status = operator().status();
                    return status.queued() + status.sandboxesStarting() == 0
                            && cluster().sumOfWorkers("berth-worker-running") == 0;
                });
    }

    Host host() {
        return host;
    }

    /** Returns an empty process group that is killed when the testbed closes, at the latest. */
    Processes processes() {
        return own(new Processes(host));
    }

    Wrk wrk() throws IOException {
        return own(new Wrk(scratch, "{\"name\":\"a\"}"));
    }

    Path write(final String suffix, final String text) throws IOException {
        return Files.writeString(Files.createTempFile(scratch, "peer-", suffix), text);
    }

    /** Starts other programs on the CPU of a worker. */
    Processes compete(final int worker, final int copies, final String... command)
            throws IOException {
        final Processes rivals = processes();
        for (int i = 0; i < copies; i++) {
            rivals.start(host.onCpuOf(worker, command), write(".log", ""));
        }
        return rivals;
    }

    /**
     * The source of a Python function whose fixed work takes this much CPU time on this machine.
     */
    String computing(final int ms) {
        return Scripts.pythonComputing(ms * stepsPerSecond / 1_000);
    }

    /** Creates a function without calling it, and returns its URL at each front end. */
    List<URI> deploy(final String name, final FunctionRuntime runtime, final String source) {
        final FunctionSettings settings =
                FunctionSettings.defaults("default", name)
                        .with(draft -> draft.timeoutNs = TIMEOUT.toNanos());
        operator()
                .catalog(line -> {})
                .change(
                        new FunctionName(settings.tenant(), name),
                        read ->
                                new Change.Deploy(
                                        ProcessFunctions.script(
                                                cluster(), settings, runtime, source),
                                        DeployOptions.NONE));
        return cluster().frontEnds().processes().stream()
                .map(frontEnd -> HttpCaller.invocations("http://" + frontEnd.httpAddress(), name))
                .toList();
    }

    URI deployPython(final String name, final String source) {
        return deploy(name, FunctionRuntime.PYTHON, source).get(0);
    }

    /** Throws unless a call returns. A function error has the status 200, so wrk would miss it. */
    static URI verified(final URI url) {
        try (HttpCaller caller = new HttpCaller(url)) {
            caller.call();
        }
        return url;
    }
}
