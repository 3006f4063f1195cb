package io.berth.proof.soak;

import io.berth.concurrent.BackgroundThread;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.IntervalMeter;
import io.berth.proof.load.LoadInterval;
import io.berth.proof.watch.ResourceWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** Samples a soak test's intervals and processes on its own thread, and prints a line a minute. */
final class SoakReporter implements Runnable, AutoCloseable {
    private static final long TURN_MS = 50;
    private static final long MINUTE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long JOIN_MS = 10_000;
    private static final double MB = 1 << 20;

    private final SoakSettings settings;
    private final BackgroundLoad load;
    private final SoakMeter meter;
    private final ResourceWatch watch;
    private final ProgressLine progress;
    private final BackgroundThread thread =
            new BackgroundThread("berth-soak-report", JOIN_MS, this::run);
    private final List<LoadInterval> intervals = new ArrayList<>();
    private final List<LoadInterval> minutes = new ArrayList<>();
    private final List<LoadInterval> minute = new ArrayList<>();
    private final Histogram minuteTotal;
    private final Histogram minutePlacement;
    private IntervalLog log;
    private long startNs;
    private long takenNs;
    private long nextLookNs;
    private boolean measures;
    private volatile RuntimeException failure;

    SoakReporter(
            final SoakSettings settings,
            final BackgroundLoad load,
            final SoakMeter meter,
            final ResourceWatch watch,
            final ProgressLine progress) {
        this.settings = settings;
        this.load = load;
        this.meter = meter;
        this.watch = watch;
        this.progress = progress;
        // Take an empty interval to obtain histograms with the meter's range and precision.
        meter.intervals().take(0, 0, 0, 0);
        minuteTotal = meter.intervals().total().copy();
        minutePlacement = meter.intervals().placement().copy();
    }

    SoakReporter start() {
        thread.start();
        return this;
    }

    @Override
    public void run() {
        try {
            startNs = load.startNs() + settings.warmUp().toNanos();
            while (!thread.isStopped()) {
                turn(System.nanoTime());
                thread.pause(TURN_MS);
            }
            if (measures) {
                take(System.nanoTime());
                endMinute();
                watch.look(System.nanoTime());
            }
        } catch (final RuntimeException ex) {
            failure = ex;
        } finally {
            if (log != null) {
                log.close();
            }
        }
    }

    private void turn(final long nowNs) {
        if (nowNs - startNs < 0) {
            show(nowNs);
            return;
        }
        if (!measures) {
            begin();
        }
        // Calls that finish after the scheduled end count toward the last interval.
        final boolean lasts = nowNs - startNs < settings.length().toNanos();
        if (lasts && nowNs - takenNs >= settings.interval().toNanos()) {
            take(nowNs);
            if (nowNs - startNs >= (minutes.size() + 1) * MINUTE_NS) {
                endMinute();
            }
        }
        if (nowNs - nextLookNs >= 0) {
            watch.look(nowNs);
            nextLookNs =
                    Math.max(
                            nowNs,
                            nextLookNs
                                    + settings.lookInterval(Duration.ofNanos(nowNs - startNs))
                                            .toNanos());
        }
        show(nowNs);
    }

    private void begin() {
        measures = true;
        takenNs = startNs;
        nextLookNs = startNs;
        if (settings.intervalLog() != null) {
            log =
                    new IntervalLog(
                            settings.intervalLog(),
                            "berth soak, seed " + settings.seed(),
                            System.currentTimeMillis());
        }
    }

    private void take(final long nowNs) {
        final IntervalMeter taken = meter.intervals();
        final LoadInterval interval =
                taken.take(takenNs - startNs, nowNs - startNs, sent(), meter.elections());
        if (log != null) {
            log.add(ms(takenNs - startNs), ms(nowNs - startNs), taken.total(), taken.placement());
        }
        synchronized (this) {
            intervals.add(interval);
            minute.add(interval);
            minuteTotal.add(taken.total());
            minutePlacement.add(taken.placement());
        }
        takenNs = nowNs;
    }

    /** Returns the number of calls sent after the warm-up. */
    private int sent() {
        return Math.max(0, load.sent() - settings.warmUpCalls());
    }

    private static long ms(final long ns) {
        return TimeUnit.NANOSECONDS.toMillis(ns);
    }

    private void endMinute() {
        if (minute.isEmpty()) {
            return;
        }
        final LoadInterval sum = LoadInterval.merged(minute, minuteTotal, minutePlacement);
        synchronized (this) {
            minutes.add(sum);
        }
        minute.clear();
        minuteTotal.reset();
        minutePlacement.reset();
        progress.event(line(minutes.size(), sum, watch.rss()));
    }

    static String line(final int number, final LoadInterval sum, final long rss) {
        return String.format(
                Locale.ROOT,
                "minute %d: %.1f/s, %d completed, p50 %.2f p99 %.2f max %.2f ms, cold %.1f %%, rejected %d,"
                        + " elections %d, memory %.0f MB",
                number,
                sum.sentPerS(),
                sum.completed(),
                sum.p50Us() / 1e3,
                sum.p99Us() / 1e3,
                sum.maxUs() / 1e3,
                sum.coldPercent(),
                sum.rejected(),
                sum.elections(),
                rss / MB);
    }

    private void show(final long nowNs) {
        if (progress.isDue(nowNs)) {
            final Duration since = Duration.ofNanos(nowNs - startNs);
            final LoadInterval last =
                    intervals.isEmpty() ? null : intervals.get(intervals.size() - 1);
            progress.update(
                    nowNs,
                    since.isNegative()
                            ? "warm-up, in flight " + load.open()
                            : String.format(
                                    Locale.ROOT,
                                    "%d of %d s  sent %d  in flight %d  %s",
                                    since.toSeconds(),
                                    settings.length().toSeconds(),
                                    sent(),
                                    load.open(),
                                    last == null
                                            ? ""
                                            : String.format(
                                                    Locale.ROOT,
                                                    "%.0f/s  p50 %.2f ms  p99 %.2f ms",
                                                    last.completedPerS(),
                                                    last.p50Us() / 1e3,
                                                    last.p99Us() / 1e3)));
        }
    }

    /** Returns the {@link System#nanoTime()} at which the warm-up ended. */
    long startNs() {
        return startNs;
    }

    synchronized List<LoadInterval> intervals() {
        return List.copyOf(intervals);
    }

    synchronized List<LoadInterval> minutes() {
        return List.copyOf(minutes);
    }

    void failIfBroken() {
        if (failure != null) {
            throw failure;
        }
    }

    /** Records the last partial interval and stops the thread. */
    @Override
    public void close() {
        thread.close();
    }
}
