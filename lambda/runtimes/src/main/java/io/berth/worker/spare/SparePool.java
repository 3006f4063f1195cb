package io.berth.worker.spare;

import io.berth.code.FileTrees;
import io.berth.isolation.Guest;
import io.berth.isolation.GuestSpec;
import io.berth.isolation.Launcher;
import io.berth.isolation.Spare;
import io.berth.worker.load.HostLoad;
import io.berth.worker.load.SpareCounts;
import io.berth.worker.runtime.Launch;
import io.berth.worker.runtime.SpareKind;
import io.netty.channel.Channel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Keeps the spares that {@link SparePolicy} asks for, and launches functions in them. One thread,
 * which starts with the first function that could use a spare, starts one spare at a time. Thread
 * safe; the lock is never held during I/O.
 */
public final class SparePool implements AutoCloseable {
    private final boolean isOn;
    private final Consumer<String> log;
    private final SparePolicy<SpareKind> policy;

    /** The oldest is first. */
    private final List<Waiting> ready = new ArrayList<>();

    private Thread refiller;
    private boolean isClosed;
    private long failed;
    private long startsWithSpare;
    private long startsWithoutSpare;

    private record Waiting(SpareKind kind, Spare spare, Handover handover) {}

    /**
     * @param perKind the number of spares to keep of each kind.
     * @param workerMemoryMb the memory that sandboxes and spares share.
     * @param log receives warnings for the operator, from any thread.
     */
    public SparePool(final int perKind, final int workerMemoryMb, final Consumer<String> log) {
        this.log = log;
        isOn = perKind > 0;
        policy = new SparePolicy<>(perKind, workerMemoryMb, System.nanoTime());
    }

    /** Asks for spares for a function that may start soon. Does not block. */
    public void expect(final Launcher launcher, final Launch launch) {
        final SpareKind kind = kindOf(launcher, launch);
        if (kind != null) {
            synchronized (this) {
                policy.onUse(kind, System.nanoTime());
                startRefiller(launcher);
                review();
            }
        }
    }

    /** Does what {@link Launcher#launch} does, with a spare if there is one that works. */
    public Guest launch(
            final Launcher launcher, final Launch launch, final Consumer<Channel> connections)
            throws IOException {
        final SpareKind kind = kindOf(launcher, launch);
        final int memoryMb = launch.guest().memoryMb();
        final SparePolicy.Use use;
        final Waiting taken;
        synchronized (this) {
            use = policy.onStart(kind, memoryMb, System.nanoTime());
            taken = take(kind);
            discardSurplus();
        }
        // A runtime connects when it has loaded the handler, which is most of a start's work.
        final CompletableFuture<Void> startOver = new CompletableFuture<>();
        startOver.thenRun(this::onStartOver);
        final Consumer<Channel> watched =
                channel -> {
                    connections.accept(channel);
                    startOver.complete(null);
                };
        final Runnable ended =
                () -> {
                    startOver.complete(null);
                    onEnd(use, memoryMb);
                };
        try {
            final boolean hasSpare = taken != null && assign(taken, launch, watched);
            final Guest guest =
                    hasSpare ? taken.spare.guest() : launcher.launch(launch.guest(), watched);
            onLaunched(launcher, kind, hasSpare);
            guest.end().thenRun(ended);
            return guest;
        } catch (final IOException | RuntimeException | Error problem) {
            ended.run();
            throw problem;
        }
    }

    private SpareKind kindOf(final Launcher launcher, final Launch launch) {
        return isOn && launch.spare() != null && launcher.canUseSpare(launch.guest())
                ? launch.spare().kind()
                : null;
    }

    private Waiting take(final SpareKind kind) {
        for (final Iterator<Waiting> all = ready.iterator(); all.hasNext(); ) {
            final Waiting one = all.next();
            if (one.kind.equals(kind)) {
                all.remove();
                return one;
            }
        }
        return null;
    }

    /** Returns false if the spare is gone, and the function must start in the ordinary way. */
    private boolean assign(
            final Waiting taken, final Launch launch, final Consumer<Channel> connections) {
        final Guest guest = taken.spare.guest();
        if (!taken.spare.isUsable()) {
            guest.kill();
            return false;
        }
        try {
            final Map<String, String> environment =
                    new HashMap<>(taken.spare.assign(launch.guest(), connections));
            environment.putAll(launch.spare().extras());
            taken.handover.send(environment);
            return true;
        } catch (final IOException | RuntimeException problem) {
            guest.kill();
            // None of its connections may be left when the next guest's are served.
            guest.end().join();
            onFailure(taken.kind, FileTrees.reason(problem));
            return false;
        }
    }

    private synchronized void onLaunched(
            final Launcher launcher, final SpareKind kind, final boolean hasSpare) {
        if (hasSpare) {
            startsWithSpare++;
            policy.onSuccess(kind, System.nanoTime());
        } else {
            startsWithoutSpare++;
        }
        if (kind != null) {
            startRefiller(launcher);
        }
    }

    private synchronized void onStartOver() {
        policy.onStartOver(System.nanoTime());
        notifyAll();
    }

    private synchronized void onEnd(final SparePolicy.Use use, final int memoryMb) {
        policy.onEnd(use, memoryMb, System.nanoTime());
        notifyAll();
    }

    /** Takes a measurement of the host. This wakes no thread unless a refill can begin. */
    public synchronized void onLoad(final HostLoad load) {
        policy.onLoad(load.cores(), load.idle());
        if (refiller != null && policy.nextRefill(this::held, System.nanoTime()) != null) {
            notifyAll();
        }
    }

    private void onFailure(final SpareKind kind, final String reason) {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            failed++;
            notifyAll();
            if (!policy.onFailure(kind, System.nanoTime())) {
                return;
            }
        }
        final GuestSpec blank = kind.guest();
        log.accept(
                "warning: a spare sandbox for %s with %d MB failed, so cold starts may be slower: %s"
                        .formatted(blank.command().get(0), blank.memoryMb(), reason));
    }

    private void review() {
        discardSurplus();
        notifyAll();
    }

    private void discardSurplus() {
        final Map<SpareKind, Integer> left = policy.targets(System.nanoTime());
        for (final Iterator<Waiting> all = ready.iterator(); all.hasNext(); ) {
            final Waiting one = all.next();
            if (left.merge(one.kind, -1, Integer::sum) < 0 || isClosed) {
                all.remove();
                one.spare.guest().kill();
            }
        }
    }

    private int held(final SpareKind kind) {
        int count = 0;
        for (final Waiting one : ready) {
            count += one.kind.equals(kind) ? 1 : 0;
        }
        return count;
    }

    public synchronized SpareCounts counts() {
        return new SpareCounts(ready.size(), failed, startsWithSpare, startsWithoutSpare);
    }

    /** Kills the spares. One that is still starting ends with the launcher. */
    @Override
    public synchronized void close() {
        isClosed = true;
        review();
    }

    /** Waits until the pool has stopped starting spares. Call it after closing the launcher. */
    public void awaitEnd(final long limitS) throws InterruptedException {
        final Thread thread;
        synchronized (this) {
            thread = refiller;
        }
        if (thread != null) {
            TimeUnit.SECONDS.timedJoin(thread, limitS);
        }
    }

    // ---- the refilling thread

    private void startRefiller(final Launcher launcher) {
        if (refiller == null) {
            refiller = new Thread(() -> refill(launcher), "berth-spares");
            refiller.setDaemon(true);
            refiller.start();
        }
    }

    private void refill(final Launcher launcher) {
        for (SpareKind kind = awaitRefill(); kind != null; kind = awaitRefill()) {
            try {
                startSpare(launcher, kind);
            } catch (final IOException | RuntimeException | OutOfMemoryError problem) {
                onFailure(kind, FileTrees.reason(problem));
            }
        }
    }

    /** Returns null once the pool is closed. */
    private synchronized SpareKind awaitRefill() {
        while (!isClosed) {
            discardSurplus();
            final long nowNs = System.nanoTime();
            final SpareKind kind = policy.nextRefill(this::held, nowNs);
            if (kind != null) {
                return kind;
            }
            final long dueNs = policy.untilDueNs(nowNs);
            try {
                wait(dueNs == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(dueNs) + 1);
            } catch (final InterruptedException ignored) {
                // A function in this JVM can interrupt any thread.
            }
        }
        return null;
    }

    private void startSpare(final Launcher launcher, final SpareKind kind) throws IOException {
        final Handover handover = new Handover();
        final Spare spare = launcher.launchSpare(kind.guest(), handover::accept);
        final Guest guest = spare.guest();
        guest.end().thenRun(handover::abort);
        try {
            handover.awaitWarm();
        } catch (final IOException problem) {
            guest.kill();
            throw problem;
        }
        final Waiting waiting = new Waiting(kind, spare, handover);
        synchronized (this) {
            ready.add(waiting);
            policy.onSpareStarted(System.nanoTime());
            discardSurplus();
        }
        guest.end().thenRun(() -> onDeath(waiting));
    }

    private void onDeath(final Waiting spare) {
        synchronized (this) {
            if (!ready.remove(spare)) {
                return;
            }
        }
        onFailure(spare.kind, "it ended while it waited for a function");
    }
}
