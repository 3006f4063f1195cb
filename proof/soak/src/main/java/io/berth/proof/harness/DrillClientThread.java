package io.berth.proof.harness;

import io.berth.client.InvokeClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.transport.ClientDriver;
import io.berth.proof.harness.DrillClientFile.Counter;
import io.berth.proof.load.CallRecorder;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadGenerator;
import io.berth.proof.load.LoadSchedule;
import io.berth.proof.load.LoadTarget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * One thread of a {@link DrillClient} with its share of the sessions, which share an Aeron client.
 * Session {@code s} is run by thread {@code s % threads}.
 */
final class DrillClientThread implements LoadTarget, Runnable {
    private static final long IDLE_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long IDLE_OF_A_SESSION_NS = TimeUnit.MICROSECONDS.toNanos(2);
    private static final long MAX_IDLE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long COUNT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long AFTER_DEADLINE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MAX_CONNECTING = 8;

    private final DrillClientSettings settings;
    private final DrillClientFile file;
    private final int first;

    /** Null with links, which a shared media driver cannot use: each session then has its own. */
    private final ClientDriver driver;

    private final List<ClientLoadTarget> sessions = new ArrayList<>();
    private final LoadGenerator generator;
    private final long[] counted = new long[Counter.values().length];
    private final long idleNs;
    private int connecting;
    private long lastNs;
    private long countAtNs;
    private volatile int size;
    private volatile boolean begun;
    private volatile boolean stopping;

    DrillClientThread(
            final DrillClientSettings settings,
            final DrillClientFile file,
            final int first,
            final CallRecorder recorder,
            final ErrorHandler errorHandler) {
        this.settings = settings;
        this.file = file;
        this.first = first;
        driver =
                settings.authority() != null
                        ? null
                        : ClientDriver.launch(
                                settings.aeronDir().toString(),
                                settings.ingress(),
                                false,
                                errorHandler);
        final ClientSettings ofSession =
                ClientSettings.defaults()
                        .withSlots(settings.slots(), 4 * settings.slots())
                        .with(s -> s.standingBookings = settings.standingBookings());
        for (int session = first; session < settings.sessions(); session += settings.threads()) {
            final ClientLoadTarget target =
                    new ClientLoadTarget(
                            newContext()
                                    .ingressEndpoints(settings.ingress())
                                    .egressAddress(settings.egressAddress())
                                    .settings(ofSession)
                                    .bookings(settings.bookings())
                                    .errorHandler(errorHandler),
                            Duration.ofNanos(settings.deadlineNs()),
                            recorder);
            target.function(settings.tenant(), settings.function());
            sessions.add(target);
        }
        size = file.rows() / settings.sessions() * sessions.size();
        idleNs = Math.min(MAX_IDLE_NS, Math.max(IDLE_NS, IDLE_OF_A_SESSION_NS * sessions.size()));
        generator = new LoadGenerator(new Share(), this);
    }

    private InvokeClientContext newContext() {
        final InvokeClientContext context = new InvokeClientContext();
        return driver == null ? context.runsDriver(true) : context.aeron(driver.aeron());
    }

    /** This thread's part of the process's call schedule. */
    private final class Share implements LoadSchedule {
        @Override
        public int size() {
            return size;
        }

        @Override
        public long arrivalNs(final int i) {
            return callOf(i) * TimeUnit.SECONDS.toNanos(1) / settings.ratePerSecond();
        }

        @Override
        public int functionIndex(final int i) {
            return 0;
        }

        @Override
        public long runNs(final int i) {
            return settings.runNs();
        }
    }

    /** Converts the index of one of this thread's calls to its process-wide call number. */
    private int callOf(final int index) {
        return index / sessions.size() * settings.sessions()
                + first
                + index % sessions.size() * settings.threads();
    }

    /** Starts the load. Until then the thread only opens sessions and keeps them alive. */
    void begin() {
        begun = true;
    }

    /** Stops making calls. The thread waits for open calls until their deadline. */
    void stop() {
        stopping = true;
    }

    @Override
    public void run() {
        lastNs = System.nanoTime();
        while (!begun && !stopping) {
            idle(poll(), idleNs);
        }
        size = begun ? size : 0;
        generator.run(
                call -> file.ended(callOf(call.index()), call),
                settings.deadlineNs() + AFTER_DEADLINE_NS,
                () -> true,
                nowNs -> {
                    if (stopping) {
                        size = generator.sent();
                    }
                });
        count();
    }

    @Override
    public void invoke(
            final int index,
            final int functionIndex,
            final long runNs,
            final long intendedStartNs) {
        file.asked(callOf(index), intendedStartNs);
        sessions.get(index % sessions.size()).invoke(index, functionIndex, runNs, intendedStartNs);
    }

    @Override
    public int poll() {
        final long nowNs = System.nanoTime();
        file.atLeast(Counter.LONGEST_PAUSE_NS, nowNs - lastNs);
        lastNs = nowNs;
        connectMore();
        int work = 0;
        for (int i = 0; i < connecting; i++) {
            work += sessions.get(i).poll();
        }
        if (nowNs - countAtNs >= 0) {
            count();
            countAtNs = nowNs + COUNT_INTERVAL_NS;
        }
        return work;
    }

    @Override
    public void idle(final int work, final long longestNs) {
        if (work == 0) {
            LockSupport.parkNanos(Math.min(longestNs, idleNs));
        }
    }

    @Override
    public void listener(final Consumer<LoadCall> listener) {
        sessions.forEach(session -> session.listener(listener));
    }

    /** Lets only a few sessions connect at a time. A client connects when it is first polled. */
    private void connectMore() {
        if (connecting < sessions.size()) {
            int waiting = 0;
            for (int i = 0; i < connecting; i++) {
                waiting += sessions.get(i).client().isReady() ? 0 : 1;
            }
            final int more = Math.max(0, MAX_CONNECTING - waiting);
            connecting = Math.min(sessions.size(), connecting + more);
        }
    }

    /** Adds the changes in this thread's session counters to the process-wide counters. */
    private void count() {
        final long[] sums = new long[counted.length];
        sessions.forEach(session -> file.atLeast(Counter.TERM, session.client().leadershipTerm()));
        final long term = file.get(Counter.TERM);
        for (final ClientLoadTarget session : sessions) {
            final InvokeClient client = session.client();
            final boolean follows = client.isReady() && client.leadershipTerm() == term;
            sums[Counter.READY.ordinal()] += client.isReady() ? 1 : 0;
            sums[Counter.FOLLOWING.ordinal()] += follows ? 1 : 0;
            sums[Counter.SESSIONS_OPENED.ordinal()] += client.sessions();
            sums[Counter.FAILED_ATTEMPTS.ordinal()] += client.failedAttempts();
            sums[Counter.CLIENT_IDS_LOST.ordinal()] += client.counters().clientIdsLost();
            sums[Counter.INVOKES_RESENT.ordinal()] += client.counters().invokesResent();
        }
        for (final Counter counter : Counter.values()) {
            final int i = counter.ordinal();
            file.add(counter, sums[i] - counted[i]);
            counted[i] = sums[i];
        }
    }

    /** Returns the error of a failed attempt to open a session, or "" if none failed. */
    String lastFailure() {
        return sessions.stream()
                .map(session -> session.client().lastFailure())
                .filter(failure -> !failure.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** Closes all sessions. Call on the sessions' thread, or after that thread has exited. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(sessions);
        CloseHelper.quietClose(driver);
    }
}
