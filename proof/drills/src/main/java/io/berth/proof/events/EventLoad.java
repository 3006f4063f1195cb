package io.berth.proof.events;

import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.events.Counts;
import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.events.InvokeConfig;
import io.berth.events.Page;
import io.berth.events.RetryPolicy;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.ops.local.LocalFrontEnds;
import io.berth.proof.front.HttpCaller;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.FunctionJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sends events through the front ends and retries each as an SDK would, until it is accepted. It
 * then compares the store with what the functions have recorded.
 */
final class EventLoad implements AutoCloseable {
    /** The functions, with their retries. */
    private static final Map<String, Integer> FUNCTIONS = Map.of("once", 0, "thrice", 2);

    private static final String TENANT = "default";
    private static final String SYNCHRONOUS = "direct";
    private static final int THREADS = 8;
    private static final long RETRY_DELAY_MS = 200;

    private final DrillContext ctx;
    private final StoreMembers store;
    private final Path runs;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger retries = new AtomicInteger();
    private final Map<String, UUID> accepted = new ConcurrentHashMap<>();
    private final List<Thread> callers = new ArrayList<>();
    private volatile boolean isEnding;

    EventLoad(final DrillContext ctx, final StoreMembers store) {
        this.ctx = ctx;
        this.store = store;
        runs = ctx.cluster().directory().resolve("runs");
        final Consumer<FunctionSettings.Draft> code =
                FunctionJar.asCode(
                        ctx.cluster().directory().resolve("recording.jar"), RecordingHandler.class);
        FUNCTIONS.forEach(
                (name, most) -> {
                    final FunctionSettings function =
                            FunctionSettings.defaults(TENANT, name)
                                    .with(s -> s.timeoutNs = TimeUnit.SECONDS.toNanos(3));
                    ctx.operator().createFunction(function.with(code));
                    store.client()
                            .putConfig(
                                    new InvokeConfig(
                                            Target.of(TENANT, name),
                                            new RetryPolicy(most, RetryPolicy.UNSET),
                                            "",
                                            "",
                                            0));
                });
        final StoreLimits limits = StoreLimits.DEFAULT;
        store.client()
                .setLimits(
                        new StoreLimits(
                                limits.storeBytes(),
                                limits.tenantBytes(),
                                limits.sharePercent(),
                                RETRY_DELAY_MS));
        for (int i = 0; i < THREADS; i++) {
            callers.add(new Thread(this::send, "berth-event-load"));
        }
        ctx.operator().createFunction(FunctionSettings.defaults(TENANT, SYNCHRONOUS));
        callers.add(new Thread(this::call, "berth-event-load"));
        callers.forEach(Thread::start);
    }

    /** Consecutive numbers select the front ends in turn. */
    private HttpCaller newCaller(final int number, final String function) {
        final LocalFrontEnds frontEnds = ctx.cluster().frontEnds();
        final String url = frontEnds.url(number % frontEnds.processes().size());
        return new HttpCaller(HttpCaller.invocations(url, function));
    }

    private void send() {
        final long periodNs = TimeUnit.SECONDS.toNanos(THREADS) / ctx.settings().ratePerSecond();
        while (!isEnding) {
            final int number = next.incrementAndGet();
            final String function = number % 3 == 0 ? "once" : "thrice";
            final String name = function + '-' + number;
            final UUID request = UUID.randomUUID();
            for (int attempt = 1; !accepted.containsKey(name) && !ctx.isClosed(); attempt++) {
                try (HttpCaller caller = newCaller(number + attempt, function)) {
                    accepted.put(
                            name,
                            caller.sendEvent(request, attempt, "\"" + name + ' ' + runs + '"'));
                } catch (final Failure notAccepted) {
                    retries.incrementAndGet();
                }
                LockSupport.parkNanos(periodNs);
            }
        }
    }

    /** Makes synchronous calls beside the events, often enough that the front ends book a slot. */
    private void call() {
        for (int number = 0; !isEnding && !ctx.isClosed(); number++) {
            try (HttpCaller caller = newCaller(number, SYNCHRONOUS)) {
                caller.call();
            } catch (final Failure ignored) {
                // These calls only have to be metered if they ran.
            }
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / ctx.settings().ratePerSecond());
        }
    }

    /**
     * Waits until about a second's worth of further events has been accepted, and as many have run.
     */
    void awaitProgress() {
        final int wanted = accepted.size() + ctx.settings().ratePerSecond();
        ctx.await("events to be accepted", () -> accepted.size() >= wanted);
        final long done =
                store.client().status().counts().done() + ctx.settings().ratePerSecond() / 2;
        ctx.await("events to run", () -> store.client().status().counts().done() >= done);
    }

    /** Stops sending, waits until every event has ended, and checks each. */
    void check() {
        isEnding = true;
        ctx.await(
                "the last events to be accepted",
                () -> callers.stream().noneMatch(Thread::isAlive));
        store.awaitDrained();
        final Map<UUID, EventInfo> stored = new HashMap<>();
        final List<UUID> listedTwice = new ArrayList<>();
        for (final String function : FUNCTIONS.keySet()) {
            for (final EventState state : EventState.values()) {
                list(function, state).stream()
                        .filter(event -> stored.put(event.id(), event) != null)
                        .forEach(event -> listedTwice.add(event.id()));
            }
        }
        ctx.check(
                listedTwice.isEmpty() && stored.keySet().equals(new HashSet<>(accepted.values())),
                "exactly the events that got a 202 are in the store, each in one state",
                "%d accepted, %d stored, %d listed twice"
                        .formatted(accepted.size(), stored.size(), listedTwice.size()));
        final Counts counts = store.client().status().counts();
        ctx.check(
                counts.accepted() == accepted.size()
                        && counts.done() + counts.failed() == accepted.size(),
                "the store's counts add up",
                counts);
        checkRuns(stored);
        ctx.await("all members to have the same state", store::haveOneState);
        ctx.measured("events", accepted.size());
        ctx.measured("retriedRequests", retries.get());
    }

    private List<EventInfo> list(final String function, final EventState state) {
        return Page.all(at -> store.client().list(TENANT, function, state, at, Page.MAX_ITEMS))
                .toList();
    }

    private void checkRuns(final Map<UUID, EventInfo> stored) {
        final Map<String, Long> recorded;
        try (Stream<String> lines = Files.lines(runs)) {
            recorded = lines.collect(Collectors.groupingBy(line -> line, Collectors.counting()));
        } catch (final IOException failure) {
            throw new Failure("no function has recorded a run: " + failure.getMessage(), failure);
        }
        final List<String> wrong = new ArrayList<>();
        int uncertain = 0;
        for (final Map.Entry<String, UUID> sent : accepted.entrySet()) {
            final EventInfo event = stored.get(sent.getValue());
            final long ran = recorded.getOrDefault(sent.getKey(), 0L);
            final boolean fails = sent.getKey().endsWith("0");
            if (event == null || !isRight(event, ran, fails)) {
                wrong.add(sent.getKey() + " ran " + ran + " times: " + event);
            }
            uncertain +=
                    event != null
                                    && !fails
                                    && (event.runs() > 1 || event.state() == EventState.FAILED)
                            ? 1
                            : 0;
        }
        ctx.check(
                wrong.isEmpty(),
                "no event runs more often than its retries allow, and only a success ends one early",
                wrong.stream().limit(3).toList());
        ctx.measured("eventsWithUnknownRun", uncertain);
    }

    /**
     * The store also counts a run that may have happened, so it may count more than the function.
     */
    private static boolean isRight(final EventInfo event, final long ran, final boolean fails) {
        final int allowed = 1 + FUNCTIONS.get(event.target().function());
        return ran <= event.runs()
                && event.runs() <= allowed
                && (event.state() == EventState.DONE
                        ? ran >= 1 && !fails
                        : event.state() == EventState.FAILED && event.runs() == allowed);
    }

    @Override
    public void close() {
        isEnding = true;
    }
}
