package io.berth.proof.latency;

import io.berth.bench.latency.ClusterLoader;
import io.berth.bench.latency.EchoNode;
import io.berth.bench.latency.LoaderCommand;
import io.berth.bench.latency.Subject;
import io.berth.bench.latency.SubjectContext;
import io.berth.node.BerthNode;
import java.util.List;
import java.util.Map;

/**
 * Three nodes that place calls or only echo, loaded by one process acting as client and workers.
 */
final class ClusterSubject extends BenchCluster {
    private static final String HOST = "127.0.0.1";
    private static final int WORKERS = 2;

    private final String name;
    private final boolean decides;

    private ClusterSubject(final String name, final boolean decides, final SubjectContext context) {
        super(context, (decides ? BerthNode.class : EchoNode.class).getName(), WORKERS, true);
        this.name = name;
        this.decides = decides;
    }

    static Subject echo(final SubjectContext context) {
        return new ClusterSubject(ClusterLoader.ECHO, false, context);
    }

    static Subject decision(final SubjectContext context) {
        return new ClusterSubject(ClusterLoader.DECISION, true, context);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Map<String, String> settings() {
        final Map<String, String> settings = super.settings();
        settings.put("sessions", "1 client, " + WORKERS + " workers, in one process");
        settings.put(
                "log",
                "an entry for each Invoke; one for each WorkerEvents: up to 32 completions that come"
                        + " within 0.5 ms");
        return settings;
    }

    @Override
    public LoaderCommand loader() {
        return new LoaderCommand(
                ClusterLoader.class.getName(),
                List.of(name, ingress(), HOST, Integer.toString(WORKERS)),
                List.of());
    }

    @Override
    public void check() {
        super.check();
        if (decides) {
            checkCell();
        }
    }
}
