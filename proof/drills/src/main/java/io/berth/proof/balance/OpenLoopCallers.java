package io.berth.proof.balance;

import io.berth.proof.front.Turn;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.EchoCalls;
import io.berth.proof.load.EchoScript;
import io.berth.proof.load.HttpLoadTarget;
import io.berth.proof.load.LoadCall;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Calls {@link EchoScript}s at random times, without waiting for responses. */
public final class OpenLoopCallers {
    private static final long SLOW_NS = 50_000_000L;
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private final Harness bed;
    private final int connections;
    private final int payloadBytes;
    private long slowCalls;

    public OpenLoopCallers(final Harness bed, final int connections, final int payloadBytes) {
        this.bed = bed;
        this.connections = connections;
        this.payloadBytes = payloadBytes;
    }

    /** Returns how many calls of the last turn failed or took over 50 ms. */
    long slowCalls() {
        return slowCalls;
    }

    /** Runs one turn, and the disturbance after a fifth of it. */
    public Turn offer(
            final URI url,
            final List<String> functions,
            final double rate,
            final int seconds,
            final Runnable disturbance) {
        final PoissonArrivals arrivals = PoissonArrivals.of(rate, seconds, functions.size());
        final Queue<LoadCall> ended = new ConcurrentLinkedQueue<>();
        final HttpLoadTarget target =
                new HttpLoadTarget(
                        new InetSocketAddress(url.getHost(), url.getPort()),
                        null,
                        connections,
                        new EchoCalls(functions, payloadBytes),
                        DEADLINE);
        try (BackgroundLoad load = new BackgroundLoad(arrivals, target, DEADLINE, ended::add)) {
            bed.pass(Duration.ofSeconds(seconds).dividedBy(5));
            disturbance.run();
            bed.await(
                    Harness.LIMIT.plusSeconds(seconds), () -> "the calls to finish", load::isOver);
            load.failIfBroken();
            final long endNs = load.startNs() + TimeUnit.SECONDS.toNanos(seconds);
            final List<LoadCall> results = ended.stream().filter(LoadCall::isOk).toList();
            final Histogram latencies = new Histogram(3);
            results.forEach(call -> latencies.recordValue(call.lengthNs()));
            slowCalls = arrivals.size() - latencies.getCountBetweenValues(0, SLOW_NS);
            return new Turn(
                    (double) results.stream().filter(call -> call.endNs() - endNs < 0).count()
                            / seconds,
                    latencies.getValueAtPercentile(50) / 1e6,
                    latencies.getValueAtPercentile(99) / 1e6,
                    arrivals.size() - results.size());
        }
    }
}
