package io.berth.proof.events;

import io.berth.bench.latency.ClusterLoader;
import io.berth.bench.latency.EchoNode;
import io.berth.bench.latency.OperationDriver;
import io.berth.bench.latency.OperationListener;
import io.berth.errors.Failure;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.harness.Harness;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * The floor for accepting one event: three nodes that only echo a message, once a majority has
 * synced it.
 */
final class SyncedEcho implements OperationListener, AutoCloseable {
    private static final long LONGEST_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final LocalCluster cluster =
            LocalCluster.create(
                    new LocalClusterContext()
                            .nodes(3)
                            .workers(0)
                            .nodeMain(EchoNode.class.getName())
                            .nodeJvmOption("-XX:TieredStopAtLevel=4")
                            .nodeProperty("berth.file.sync.level", "1")
                            .nodeProperty("berth.session.timeout", "10m"));
    private final IdleStrategy idle = new BackoffIdleStrategy(100, 10, 1_000, 50_000);
    private OperationDriver driver;
    private long operation;
    private long answeredNs;
    private boolean isFinished;

    void start() {
        cluster.startNodes();
        cluster.awaitLeader(Harness.LIMIT);
        driver = ClusterLoader.connect(ClusterLoader.ECHO, cluster.ingress(), "127.0.0.1", 1);
    }

    /** Returns the time of one echo in nanoseconds. */
    long echoNs() {
        isFinished = false;
        final long startNs = System.nanoTime();
        for (boolean isSent = false; !isFinished; ) {
            isSent = isSent || driver.offer(operation);
            driver.idle(idle, driver.poll(this), LONGEST_WAIT_NS);
            if (System.nanoTime() - startNs > Harness.LIMIT.toNanos()) {
                throw new Failure("the echo cluster does not respond");
            }
        }
        operation += OperationDriver.MAX_OUTSTANDING;
        return answeredNs - startNs;
    }

    @Override
    public void onAnswered(final long answered) {
        answeredNs = System.nanoTime();
    }

    @Override
    public void onFinished(final long finished) {
        isFinished = true;
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(driver, cluster);
    }
}
