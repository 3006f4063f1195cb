package io.berth.worker.spare;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;

/**
 * Decides how many spares of each kind a worker keeps, and when it starts one. It does no I/O and
 * reads no clock. Not thread safe.
 *
 * @param <K> the kind of a spare. Equal kinds can serve the same functions.
 */
final class SparePolicy<K> {
    static final int MAX_KINDS = 8;

    /** The memory that a spare counts for. Only Berth's own code runs in it, and needs less. */
    static final int SPARE_MB = 64;

    /** How long a kind stays in use after its last sandbox. */
    static final long KEPT_NS = TimeUnit.MINUTES.toNanos(10);

    /** The time that is left to a new sandbox's first call before a refill competes with it. */
    static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The pause after a kind's first failure. Each further one doubles it. */
    static final long FIRST_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    /** A busy worker starts a spare only this long after its last start, to protect its calls. */
    static final long BUSY_PAUSE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_DOUBLINGS = 10;
    private static final int CORE = 1_000;

    private final int perKind;

    /** The most recently used kind is last. */
    private final Map<K, Use> kinds = new LinkedHashMap<>();

    private long freeMb;
    private int starting;
    private long quietNs;
    private long busyPauseEndNs;
    private int cores = CORE;
    private int idle = CORE;

    /** The state of one kind. A sandbox holds on to it, as the kind may be forgotten meanwhile. */
    static final class Use {
        private int sandboxes;
        private int failures;
        private long usedNs;
        private long retryNs;
    }

    SparePolicy(final int perKind, final int workerMemoryMb, final long nowNs) {
        this.perKind = perKind;
        freeMb = workerMemoryMb;
        quietNs = nowNs;
        busyPauseEndNs = nowNs;
    }

    /** Notes that a function of this kind starts, or is expected to. */
    Use onUse(final K kind, final long nowNs) {
        Use use = kinds.remove(kind);
        if (use == null) {
            use = new Use();
            use.retryNs = nowNs;
        }
        use.usedNs = nowNs;
        kinds.put(kind, use);
        if (kinds.size() > MAX_KINDS) {
            kinds.remove(kinds.keySet().iterator().next());
        }
        return use;
    }

    /**
     * Notes that a sandbox begins to start.
     *
     * @param kind null if the sandbox cannot use a spare.
     * @return the argument for {@link #onEnd}.
     */
    Use onStart(final K kind, final int memoryMb, final long nowNs) {
        final Use use = kind == null ? new Use() : onUse(kind, nowNs);
        use.sandboxes++;
        starting++;
        freeMb -= memoryMb;
        return use;
    }

    /** Notes that a start is over, whether or not it succeeded. */
    void onStartOver(final long nowNs) {
        starting--;
        quietNs = nowNs + QUIET_NS;
        onSpareStarted(nowNs);
    }

    void onSpareStarted(final long nowNs) {
        busyPauseEndNs = nowNs + BUSY_PAUSE_NS;
    }

    void onEnd(final Use use, final int memoryMb, final long nowNs) {
        use.sandboxes--;
        use.usedNs = nowNs;
        freeMb += memoryMb;
    }

    /** Takes the worker's cores and the idle part of them, in thousandths of a core. */
    void onLoad(final int newCores, final int newIdle) {
        cores = newCores;
        idle = newIdle;
    }

    /** Notes that a spare failed. Returns whether it is the first since one of its kind worked. */
    boolean onFailure(final K kind, final long nowNs) {
        final Use use = kinds.get(kind);
        if (use == null) {
            return false;
        }
        use.retryNs = nowNs + (FIRST_PAUSE_NS << use.failures);
        final boolean isFirst = use.failures == 0;
        use.failures = Math.min(use.failures + 1, MAX_DOUBLINGS);
        return isFirst;
    }

    /** Notes that a spare has taken a function. Merely starting does not show that a kind works. */
    void onSuccess(final K kind, final long nowNs) {
        final Use use = kinds.get(kind);
        if (use != null) {
            use.failures = 0;
            use.retryNs = nowNs;
        }
    }

    /**
     * Returns the number of spares to keep of each kind in use, the most recently used first. If
     * memory is short, every kind gets one before any gets two.
     */
    Map<K, Integer> targets(final long nowNs) {
        kinds.values().removeIf(use -> use.sandboxes == 0 && nowNs - use.usedNs >= KEPT_NS);
        final List<K> recent = new ArrayList<>(kinds.keySet());
        Collections.reverse(recent);
        final long room = Math.max(0, freeMb / SPARE_MB);
        final Map<K, Integer> targets = new LinkedHashMap<>();
        for (final K kind : recent) {
            final long share = (room + recent.size() - 1 - targets.size()) / recent.size();
            targets.put(kind, (int) Math.min(perKind, share));
        }
        return targets;
    }

    /** Returns the kind of which to start a spare now, or null. */
    K nextRefill(final ToIntFunction<K> held, final long nowNs) {
        if (!hasIdleCpu(nowNs)) {
            return null;
        }
        K emptiest = null;
        for (final Map.Entry<K, Integer> target : targets(nowNs).entrySet()) {
            final K kind = target.getKey();
            final int count = held.applyAsInt(kind);
            if (count < target.getValue()
                    && nowNs - kinds.get(kind).retryNs >= 0
                    && (emptiest == null || count < held.applyAsInt(emptiest))) {
                emptiest = kind;
            }
        }
        return emptiest;
    }

    /**
     * A measurement is too old to show the starts in progress, so they hold up refills, unless each
     * has a core of its own and two more are idle.
     */
    private boolean hasIdleCpu(final long nowNs) {
        final boolean isQuiet = starting == 0 && nowNs - quietNs >= 0;
        final int needed =
                nowNs - busyPauseEndNs >= 0
                        ? Math.min(cores, CORE) / 4
                        : Math.min(cores, 2 * CORE) * 2 / 3;
        return idle >= (isQuiet ? needed : (starting + 2L) * CORE);
    }

    /** Returns the time after which a decision may change without an event, or 0 if none can. */
    long untilDueNs(final long nowNs) {
        long soonest = sooner(0, quietNs - nowNs);
        for (final Use use : kinds.values()) {
            soonest = sooner(soonest, use.retryNs - nowNs);
            if (use.sandboxes == 0) {
                soonest = sooner(soonest, Math.max(1, use.usedNs + KEPT_NS - nowNs));
            }
        }
        return soonest;
    }

    private static long sooner(final long soonestNs, final long otherNs) {
        return otherNs > 0 && (soonestNs == 0 || otherNs < soonestNs) ? otherNs : soonestNs;
    }
}
