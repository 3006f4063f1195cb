package io.berth.worker.forward;

import io.berth.upstream.ErrorStreak;
import io.berth.upstream.RequestWriter;
import io.berth.upstream.ServerDialer;
import io.berth.wire.ServerAddress;
import io.berth.wire.ServerOptions;
import io.berth.wire.StartProblemText;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * One attached server, with this worker's seats and its health. A health check takes a seat, so
 * that it never is one request more than the server has slots. Runs on the event loop.
 */
final class Upstream {
    /** How often the log repeats why a server fails. The balancer probes it once a second. */
    private static final long REPEAT_NS = TimeUnit.MINUTES.toNanos(1);

    /** Outlasts the longest rest, and the longest time for which all slots are lent unchecked. */
    private static final long KEPT_NS = TimeUnit.MINUTES.toNanos(3);

    /** For how many check intervals resolved addresses are used. */
    private static final int RESOLVED_INTERVALS = 5;

    /** The checks in a row whose status fails a healthy server. */
    private static final int FALL = 3;

    /** While responses are good, checks take at most one part in this many of a slot's time. */
    private static final int CHECK_SHARE = 20;

    final Forwarder.Timings timings;
    final ServerDialer dialer;
    final RequestWriter requests;

    private final ServerAddress address;
    private final Runnable onUnused;
    private final Future<?> timer;
    private final List<ServerSeat> seats = new ArrayList<>();
    private final ErrorStreak errors = new ErrorStreak();

    /** Whether the last checks have passed, which may be long ago if it has had no seat. */
    private boolean isHealthy;

    /** Whether it has had a seat ever since, so that further seats need no check. */
    private boolean isWatched;

    private boolean asksPath;
    private boolean isChecking;
    private long checkDueNs;
    private long checkBeganNs;
    private long checkEndedNs;
    private int badChecks;
    private long usedNs;
    private String toldReason = "";
    private long toldNs;

    /** {@code onUnused} runs when the server has had no seat for a while, and ends this object. */
    Upstream(
            final ServerAddress address,
            final EventLoop loop,
            final Forwarder.Timings timings,
            final ServerDialer.Names names,
            final Runnable onUnused) {
        this.address = address;
        this.timings = timings;
        this.onUnused = onUnused;
        dialer =
                new ServerDialer(
                        address,
                        loop,
                        timings.checkTimeoutNs(),
                        RESOLVED_INTERVALS * timings.checkIntervalNs(),
                        names);
        requests = new RequestWriter(address);
        final long tickNs = Math.min(timings.idleNs(), timings.checkIntervalNs()) / 2;
        timer = loop.scheduleWithFixedDelay(this::tick, tickNs, tickNs, TimeUnit.NANOSECONDS);
    }

    String url() {
        return address.url();
    }

    ServerOptions options() {
        return address.options();
    }

    long checkTimeoutNs() {
        return options().checkTimeout().isZero()
                ? timings.checkTimeoutNs()
                : options().checkTimeout().toNanos();
    }

    private boolean hasHealthPath() {
        return !address.check().isEmpty();
    }

    void add(final ServerSeat seat) {
        seats.add(seat);
        seat.join(this);
        // The balancer sets this flag if earlier checks no longer count, as after a drain.
        isHealthy &= isWatched || !seat.spec.isProvisioned();
        if (isWatched) {
            seat.onHealthy();
        } else if (!isChecking) {
            check(seat);
        }
    }

    void remove(final ServerSeat seat) {
        seats.remove(seat);
        usedNs = System.nanoTime();
        isWatched &= !seats.isEmpty();
    }

    private void tick() {
        final long nowNs = System.nanoTime();
        dialer.closeUnused(nowNs, seats.isEmpty() ? 0 : KEPT_NS);
        if (seats.isEmpty() && nowNs - usedNs > KEPT_NS) {
            timer.cancel(false);
            onUnused.run();
        }
        dialer.refresh(nowNs);
        for (int i = seats.size() - 1; i >= 0; i--) {
            seats.get(i).closeIfIdle(nowNs);
        }
        if (isCheckDue(nowNs)) {
            seats.stream().filter(ServerSeat::isFree).findFirst().ifPresent(this::check);
        }
    }

    private boolean isCheckDue(final long nowNs) {
        return !isChecking && (!isWatched || nowNs - checkDueNs >= 0);
    }

    /** Counts a response. Only the balancer knows whether the server's pool can do without it. */
    void onResponse(final ServerSeat seat, final boolean isError) {
        if (!isError) {
            errors.onSuccess();
        } else if (errors.onError(System.nanoTime())) {
            seat.notices.serverErrs(seat.spec.id(), errors.hasRespondedWell());
        }
        if (hasHealthPath() && !isChecking) {
            final long pauseNs =
                    isError || badChecks > 0 ? 0 : CHECK_SHARE * (checkEndedNs - checkBeganNs);
            checkDueNs = checkEndedNs + Math.max(timings.checkIntervalNs(), pauseNs);
        }
    }

    /** Lets a seat that has just finished a call run the check, because all may always be busy. */
    void onCallEnded(final ServerSeat seat, final boolean hasResponded, final long nowNs) {
        if (!hasResponded) {
            checkDueNs = nowNs;
        } else if (!hasHealthPath()) {
            checkDueNs = nowNs + timings.checkIntervalNs();
        }
        if (isCheckDue(nowNs) && seat.isFree()) {
            check(seat);
        }
    }

    private void check(final ServerSeat seat) {
        isChecking = true;
        final long nowNs = System.nanoTime();
        // A slot may pass between a loan and a seat more often than a check is due.
        asksPath = hasHealthPath() && (!isHealthy || nowNs - checkDueNs >= 0);
        checkBeganNs = asksPath ? nowNs : checkBeganNs;
        seat.check(asksPath);
    }

    /** A check whose seat has stopped says nothing, so another seat repeats it. */
    void onCheckAbandoned() {
        isChecking = false;
        checkBeganNs = checkEndedNs;
    }

    /**
     * @param failure says why the check has failed, or is null if it has passed.
     * @param hasResponded whether the server has ended the check. If not, it may still work on it.
     */
    void onChecked(final ServerSeat checker, final String failure, final boolean hasResponded) {
        isChecking = false;
        if (asksPath || !hasHealthPath()) {
            checkEndedNs = System.nanoTime();
            checkDueNs = checkEndedNs + timings.checkIntervalNs();
            badChecks = failure == null ? 0 : Math.min(FALL, badChecks + 1);
        }
        if (failure != null && (!isHealthy || !hasResponded || badChecks == FALL)) {
            fail(failure);
        } else if (!isWatched) {
            isHealthy = true;
            isWatched = true;
            if (!toldReason.isEmpty()) {
                checker.notices.serverRecovered(checker.spec, url());
            }
            toldReason = "";
            List.copyOf(seats).forEach(ServerSeat::onHealthy);
        }
    }

    /** Gives up all seats. The balancer then probes the server by starting one. */
    void fail(final String failure) {
        final long nowNs = System.nanoTime();
        final String reason = StartProblemText.ofServer(url(), failure);
        isHealthy = false;
        isWatched = false;
        for (final ServerSeat seat : List.copyOf(seats)) {
            final boolean isNews = !reason.equals(toldReason) || nowNs - toldNs >= REPEAT_NS;
            if (seat.onUnhealthy(isNews ? reason : null) && isNews) {
                toldReason = reason;
                toldNs = nowNs;
            }
        }
    }
}
