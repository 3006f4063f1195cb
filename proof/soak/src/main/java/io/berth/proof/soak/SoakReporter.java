package io.berth.proof.soak;

import io.berth.client.protocol.EndReason;
import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.LoadInterval;
import io.berth.proof.load.RateShape;
import io.berth.proof.watch.ResourceWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** Samples a soak test's intervals and processes on its own thread, and prints a line a minute. */
final class SoakReporter implements Runnable, AutoCloseable {
    private static final long TURN_MS = 50;

    /**
     * How long after its end an interval is collected, so that all its outcomes have been recorded.
     */
    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(500);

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
    private final IntervalTally minute = new IntervalTally();
    private IntervalLog log;
    private long startNs;
    private long takenNs;
    private long takenElections;
    private long minuteNs;
    private long minuteElections;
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
            failIfRefused();
            if (!measures && load.isOver()) {
                begin();
            }
            if (measures) {
                while (intervals.size() < meter.intervals().count()
                        && takenNs < System.nanoTime() - startNs) {
                    take();
                }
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

    private void failIfRefused() {
        final EndReason reason = meter.refusal();
        if (reason != null) {
            throw new Failure(
                    "the first call was rejected with "
                            + reason
                            + switch (reason) {
                                case NOT_ALLOWED ->
                                        ": check the key, or for --url the variables AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY and the URL's path";
                                case UNKNOWN_FUNCTION ->
                                        ": check the function's name or the URL; 'berth functions list' shows the functions";
                                default -> ": use a smaller payload";
                            });
        }
    }

    private void turn(final long nowNs) {
        failIfRefused();
        if (nowNs - startNs < 0) {
            show(nowNs);
            return;
        }
        if (!measures) {
            begin();
        }
        // Calls that finish after the scheduled end count toward the last interval.
        while (intervals.size() < meter.intervals().count() - 1
                && nowNs - startNs >= takenNs + settings.interval().toNanos() + GRACE_NS) {
            take();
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

        nextLookNs = startNs;
        if (settings.intervalLog() != null) {
            log =
                    new IntervalLog(
                            settings.intervalLog(),
                            "berth soak, seed " + settings.seed(),
                            System.currentTimeMillis() - ms(System.nanoTime() - startNs));
        }
    }

    private void take() {
        final long fromNs = takenNs;
        takenNs = Math.min(fromNs + settings.interval().toNanos(), settings.length().toNanos());
        final long elections = meter.elections() - takenElections;
        takenElections += elections;
        meter.intervals()
                .collect(
                        tally -> {
                            if (log != null) {
                                log.add(ms(fromNs), ms(takenNs), tally);
                            }
                            minute.add(tally);
                            synchronized (this) {
                                intervals.add(
                                        tally.summary(
                                                fromNs,
                                                takenNs,
                                                dueIn(fromNs, takenNs),
                                                elections));
                            }
                        });
        if (takenNs - minuteNs >= MINUTE_NS) {
            endMinute();
        }
    }

    /** Returns the number of calls that the schedule has in this part of the measurement. */
    private int dueIn(final long fromNs, final long toNs) {
        final RateShape shape = settings.schedule().shape();
        return shape.callsBefore(settings.warmUp().plusNanos(toNs))
                - shape.callsBefore(settings.warmUp().plusNanos(fromNs));
    }

    /** Returns the number of calls sent after the warm-up. */
    private int sent() {
        return Math.max(0, load.sent() - settings.warmUpCalls());
    }

    private static long ms(final long ns) {
        return TimeUnit.NANOSECONDS.toMillis(ns);
    }

    private void endMinute() {
        if (takenNs == minuteNs) {
            return;
        }
        final LoadInterval sum =
                minute.summary(
                        minuteNs,
                        takenNs,
                        dueIn(minuteNs, takenNs),
                        takenElections - minuteElections);
        synchronized (this) {
            minutes.add(sum);
        }
        minute.reset();
        minuteNs = takenNs;
        minuteElections = takenElections;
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
