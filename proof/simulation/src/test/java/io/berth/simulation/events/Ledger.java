package io.berth.simulation.events;

import io.berth.events.EventState;
import io.berth.events.InvokeConfig;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.RetryPolicy;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.Event;
import io.berth.events.state.Keys;
import io.berth.events.state.LogEntry;
import io.berth.events.state.MemoryStore;
import io.berth.events.state.StoredFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** Derives each event's state from the committed commands, without the state machine's code. */
final class Ledger {
    private static final long REMEMBERED_MS = 15 * EventSimulation.MINUTE_MS;
    private static final int MAX_CHAIN = 16;

    /** An event. The ID and payload of one that the store creates are read from the store. */
    static final class Fact {
        long number;
        UUID id;
        Target target;
        byte[] payload;
        EventState state;
        boolean isForgotten;
        private final List<Permit> permits = new ArrayList<>();
        private Budget budget;
        private int depth;
        private long dueMs;
        private long expiresMs;
        private long changedMs;

        @Override
        public String toString() {
            return "event " + number + " of " + target.qualifiedName() + ", expected " + state;
        }
    }

    /** The runs since acceptance or replay: as the log counts them, and as workers began them. */
    private static final class Budget {
        int allowed;
        int logged;
        int begun;
    }

    /** A committed Begin. */
    static final class Permit {
        private Fact fact;
        private Budget budget;
        private int attempt = 1;
        private boolean isClosed;
    }

    final Map<Long, Fact> facts = new LinkedHashMap<>();
    final Set<Fact> waiting = new LinkedHashSet<>();
    final List<Command.End> ends = new ArrayList<>();
    final DueTimes dueTimes;
    StoreLimits limits = StoreLimits.DEFAULT;
    private final EventSimulation world;
    private final Map<UUID, Fact> byId = new HashMap<>();
    private final Set<UUID> refused = new HashSet<>();
    private final Map<Target, InvokeConfig> configs = new HashMap<>();
    private final Map<String, Boolean> paused = new HashMap<>();

    /** The events that the current entry must change, each with the rule that demands it. */
    private final Map<Fact, Object> changed = new LinkedHashMap<>();

    private boolean isStorePaused;
    private long leadership;
    private long lastNumber;
    private long nowMs;

    Ledger(final EventSimulation world) {
        this.world = world;
        dueTimes = new DueTimes(world);
    }

    void onCommit(final LogEntry entry, final List<Outcome> outcomes, final Group.Member member) {
        if (entry.commands().get(0) instanceof Command.TakeOver) {
            leadership = entry.leadership();
        }
        world.check(
                outcomes.isEmpty() == (entry.leadership() != leadership),
                6,
                "only the newest leadership must count",
                entry);
        world.reach(outcomes.isEmpty() ? "late entry" : "entry");
        nowMs = outcomes.isEmpty() ? nowMs : Math.max(nowMs, entry.nowMs());
        for (int i = 0; i < outcomes.size(); i++) {
            final Command command = entry.commands().get(i);
            world.reach(command.getClass().getSimpleName() + ' ' + outcomes.get(i));
            follow(command, outcomes.get(i), member.store);
        }
        changed.forEach((fact, rule) -> compare(fact, rule, member.store));
        changed.clear();
        world.check(
                member.machine.view().header().lastNumber() == lastNumber,
                6,
                "an event has no cause",
                entry);
    }

    /** Returns the event's row, which must agree with the record. */
    Event compare(final Fact fact, final Object rule, final MemoryStore store) {
        final byte[] bytes = store.get(Keys.event(fact.number));
        world.check(bytes != null, rule, "the row is missing", fact);
        final Event row = StoredFormat.read(bytes, Event.class);
        world.check(
                row.state() == fact.state
                        && row.runs() == fact.budget.logged
                        && row.target().equals(fact.target),
                rule,
                "the row differs",
                List.of(fact, row));
        if (fact.id == null) {
            fact.id = row.origin().id();
            fact.payload = store.get(Keys.payload(fact.number));
            world.check(byId.put(fact.id, fact) == null, 3, "the ID is in use", fact);
        }
        return row;
    }

    private void follow(final Command command, final Outcome outcome, final MemoryStore store) {
        if (command instanceof Command.Accept accept) {
            accept(accept.event(), outcome);
        } else if (command instanceof Command.Begin begin) {
            begin(facts.get(begin.number()), begin.begin(), outcome == Outcome.OK);
        } else if (command instanceof Command.End end) {
            end(end, outcome == Outcome.OK);
        } else if (command instanceof Command.Sweep) {
            sweep(store);
        } else if (outcome == Outcome.OK) {
            followChange(command);
        }
    }

    private void followChange(final Command command) {
        if (command instanceof Command.Resume resume) {
            final Permit permit = facts.get(resume.number()).permits.get(resume.begin() - 1);
            world.check(
                    !permit.isClosed && ++permit.attempt == resume.attempt(),
                    5,
                    "the Begin is not open",
                    resume);
        } else if (command instanceof Command.Replay replay) {
            final Fact fact = byId.get(replay.id());
            world.check(fact.state == EventState.FAILED, 4, "a replay without a failure", fact);
            renew(fact, 0, 4);
        } else if (command instanceof Command.Cancel cancel) {
            final Fact fact = byId.get(cancel.id());
            world.check(
                    fact.state != EventState.RUNNING && fact.state != EventState.DONE,
                    1,
                    "cancelled too late",
                    fact);
            move(fact, EventState.CANCELLED, 1);
        } else if (command instanceof Command.Pause pause) {
            paused.put(pause.function().function(), pause.paused());
        } else if (command instanceof Command.PauseStore pause) {
            isStorePaused = pause.paused();
        } else if (command instanceof Command.SetLimits set) {
            limits = set.limits();
        } else if (command instanceof Command.PutConfig put) {
            configs.put(put.config().target(), put.config());
        } else if (command instanceof Command.PutSchedule put) {
            dueTimes.onPut(++lastNumber, put.schedule());
        } else if (command instanceof Command.Fire fire) {
            dueTimes.onFire(fire).ifPresent(target -> add(target, 0, "schedules"));
        }
    }

    private void accept(final NewEvent event, final Outcome outcome) {
        final Fact known = byId.get(event.id());
        if (known != null) {
            final boolean isSame = Arrays.equals(known.payload, event.payload());
            world.check(
                    outcome == (isSame ? Outcome.DUPLICATE : Outcome.CONFLICT),
                    3,
                    "a known ID got " + outcome,
                    known);
        } else if (outcome == Outcome.OK) {
            world.check(!refused.contains(event.id()), 3, "a refused event was accepted", event);
            final Fact fact = add(event.target(), event.delayMs(), 1);
            fact.id = event.id();
            fact.payload = event.payload();
            byId.put(fact.id, fact);
        }
    }

    private Fact add(final Target target, final long delayMs, final Object rule) {
        final Fact fact = new Fact();
        fact.number = ++lastNumber;
        fact.target = target;
        facts.put(fact.number, fact);
        renew(fact, delayMs, rule);
        return fact;
    }

    private void renew(final Fact fact, final long delayMs, final Object rule) {
        final InvokeConfig config = configs.get(fact.target);
        final RetryPolicy policy = config == null ? RetryPolicy.DEFAULT : config.retries();
        fact.budget = new Budget();
        fact.budget.allowed = 1 + policy.retriesOrDefault();
        fact.dueMs = nowMs + delayMs;
        fact.expiresMs = fact.dueMs + policy.ageOrDefaultMs();
        move(fact, EventState.WAITING, rule);
    }

    private void begin(final Fact fact, final int begin, final boolean isGranted) {
        final boolean isDue = isDue(fact, nowMs) && begin == fact.permits.size() + 1;
        if (isGranted) {
            world.check(isDue && nowMs <= fact.expiresMs, 5, "the event must not begin", fact);
            final Permit permit = new Permit();
            permit.fact = fact;
            permit.budget = fact.budget;
            fact.permits.add(permit);
            move(fact, EventState.RUNNING, 5);
        } else if (isDue && nowMs > fact.expiresMs) {
            expire(fact);
        }
    }

    private void end(final Command.End end, final boolean counts) {
        final Fact fact = facts.get(end.number());
        final Permit permit = fact.permits.get(end.begin() - 1);
        world.check(
                counts == (!permit.isClosed && permit.attempt == end.attempt()),
                6,
                "exactly the End of the open Begin must count",
                end);
        if (!counts) {
            return;
        }
        permit.isClosed = true;
        ends.add(end);
        world.reach("result " + end.result().kind());
        switch (end.result().kind()) {
            case SUCCESS -> {
                fact.budget.logged++;
                finish(fact, EventState.DONE, 4);
            }
            case ERROR, UNKNOWN ->
                    retry(fact, nowMs + ++fact.budget.logged * limits.retryDelayMs());
            // From its eighth Begin on, a throttled event goes to the back of its queue.
            case NOT_RUN -> retry(fact, end.begin() < 8 ? fact.dueMs : nowMs);
            default -> finish(fact, EventState.FAILED, 1);
        }
    }

    private void retry(final Fact fact, final long dueMs) {
        fact.dueMs = dueMs;
        if (fact.budget.logged == fact.budget.allowed) {
            world.reach("retries exhausted");
            finish(fact, EventState.FAILED, 4);
        } else if (dueMs > fact.expiresMs) {
            expire(fact);
        } else {
            move(fact, EventState.WAITING, 4);
        }
    }

    private void sweep(final MemoryStore store) {
        waiting.stream()
                .filter(fact -> fact.expiresMs < nowMs)
                .sorted(
                        Comparator.<Fact>comparingLong(fact -> fact.expiresMs)
                                .thenComparingLong(fact -> fact.number))
                .toList()
                .forEach(this::expire);
        for (final Fact fact : facts.values()) {
            if (!fact.isForgotten
                    && !fact.state.hasPayload()
                    && nowMs - fact.changedMs >= REMEMBERED_MS
                    && store.get(Keys.event(fact.number)) == null) {
                world.reach("forgotten");
                fact.isForgotten = true;
                byId.remove(fact.id);
            }
        }
    }

    private void expire(final Fact fact) {
        world.reach("expired");
        finish(fact, EventState.FAILED, 1);
    }

    private void finish(final Fact fact, final EventState state, final int rule) {
        move(fact, state, rule);
        final InvokeConfig config = configs.get(fact.target);
        final String destination =
                config == null
                        ? ""
                        : state == EventState.DONE ? config.onSuccess() : config.onFailure();
        if (!destination.isEmpty()) {
            final Fact next = add(Target.of(fact.target.tenant(), destination), 0, 6);
            next.depth = fact.depth + 1;
            if (next.depth >= MAX_CHAIN) {
                world.reach("stopped loop");
                move(next, EventState.FAILED, 6);
            }
        }
    }

    private void move(final Fact fact, final EventState state, final Object rule) {
        fact.changedMs = fact.state == state ? fact.changedMs : nowMs;
        fact.state = state;
        changed.put(fact, rule);
        if (state == EventState.WAITING) {
            waiting.add(fact);
        } else {
            waiting.remove(fact);
        }
    }

    void onResponse(final UUID id, final Outcome outcome) {
        world.check(
                byId.containsKey(id) == outcome.isAccepted(),
                outcome.isAccepted() ? 1 : 3,
                "the log contradicts the response " + outcome,
                id);
        if (!outcome.isAccepted()) {
            refused.add(id);
        }
    }

    /** Returns the committed Begin that allows a call. */
    Permit permit(final long number, final int begin, final int attempt, final byte[] payload) {
        final Fact fact = facts.get(number);
        world.check(
                begin <= fact.permits.size() && attempt <= fact.permits.get(begin - 1).attempt,
                5,
                "a call precedes its commit",
                fact);
        world.check(Arrays.equals(payload, fact.payload), 7, "a call has another payload", fact);
        return fact.permits.get(begin - 1);
    }

    void onRun(final Permit permit) {
        world.reach("run");
        world.check(!permit.isClosed, 5, "a run follows its End", permit.fact);
        world.check(
                ++permit.budget.begun <= permit.budget.allowed, 4, "too many runs", permit.fact);
    }

    /** Tells an End that a caller logs again from a dispatcher's new one. */
    boolean isCounted(final Command.End end) {
        return ends.stream().anyMatch(counted -> counted == end);
    }

    private boolean isDue(final Fact fact, final long atMs) {
        return fact.state == EventState.WAITING
                && fact.dueMs <= atMs
                && !isStorePaused
                && !paused.getOrDefault(fact.target.function(), false);
    }

    boolean hasDue(final Target function, final long atMs) {
        return waiting.stream()
                .anyMatch(
                        fact ->
                                fact.target.function().equals(function.function())
                                        && isDue(fact, atMs));
    }

    boolean hasEnded() {
        return waiting.isEmpty()
                && dueTimes.hasEnded()
                && facts.values().stream().noneMatch(fact -> fact.state == EventState.RUNNING);
    }
}
