package io.berth.simulation.events;

import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.dispatch.Callees;
import io.berth.events.state.Command;
import io.berth.events.state.Event;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/** Connects one dispatcher to the workers, and checks its shares and its fairness. */
final class Turns implements Callees {
    private static final long FETCH_MS = 1_500;
    private static final long LONGEST_BACK_OFF_MS = 30_000;

    /** A function that has been idle for longer may go first within its tenant. */
    private static final long IDLE_MS = 10_000;

    private static final class Usage {
        Target function;
        FunctionCapacity limits;
        long fetchedMs;
        long backedOffUntilMs;
        long begunMs;
        long turn;
        int open;

        long memoryMb() {
            return (long) limits.memoryMb()
                    * ((open + limits.perSandbox() - 1) / limits.perSandbox());
        }
    }

    private final EventSimulation world;
    private final Leadership leadership;
    private final Map<String, Usage> usages = new LinkedHashMap<>();
    private final Map<String, Long> tenantTurns = new HashMap<>();
    private final long allFetchedMs;
    private long turn;

    Turns(final EventSimulation world, final Leadership leadership) {
        this.world = world;
        this.leadership = leadership;
        allFetchedMs = world.nowMs() + FETCH_MS;
        for (final Target function : Workers.FUNCTIONS) {
            final Usage usage = new Usage();
            usage.function = function;
            usage.limits = Workers.capacity(function);
            usage.fetchedMs = world.random.between(world.nowMs(), allFetchedMs);
            usages.put(function.function(), usage);
            tenantTurns.put(function.tenant(), 0L);
        }
    }

    @Override
    public FunctionCapacity capacity(final Target target) {
        final Usage usage = usages.get(target.function());
        return world.nowMs() < usage.fetchedMs ? null : usage.limits;
    }

    @Override
    public void call(
            final Event event,
            final int begin,
            final int attempt,
            final byte[] payload,
            final Consumer<RunResult> ended) {
        world.workers.call(
                world.ledger.permit(event.number(), begin, attempt, payload),
                event.target(),
                attempt,
                result -> {
                    if (leadership.isActive()) {
                        ended.accept(result);
                        leadership.pollAfter(0);
                    }
                });
    }

    /** Counts open calls from the commands alone, and returns who needs the command's outcome. */
    Consumer<Outcome> onAppend(final Command command) {
        if (command instanceof Command.Begin begin) {
            onBegin(usageOf(begin.number()));
            return open(usageOf(begin.number()));
        } else if (command instanceof Command.Resume resume) {
            return open(usageOf(resume.number()));
        } else if (command instanceof Command.End end && !world.ledger.isCounted(end)) {
            final Usage usage = usageOf(end.number());
            usage.open--;
            if (end.result().kind() == RunResult.Kind.NOT_RUN) {
                usage.backedOffUntilMs = world.nowMs() + LONGEST_BACK_OFF_MS;
            }
        }
        return outcome -> {};
    }

    private static Consumer<Outcome> open(final Usage usage) {
        usage.open++;
        return outcome -> usage.open -= outcome == Outcome.OK ? 0 : 1;
    }

    private void onBegin(final Usage usage) {
        final String tenant = usage.function.tenant();
        if (leadership.isCurrent()) {
            world.check(
                    !usage.limits.exists() || hasConcurrency(usage) && hasMemory(usage),
                    "shares",
                    "a call exceeds a share",
                    usage.function);
            for (final Usage other : usages.values()) {
                final boolean isAhead =
                        other.function.tenant().equals(tenant)
                                ? other.turn < usage.turn
                                        && world.nowMs() - usage.begunMs <= IDLE_MS
                                : tenantTurns.get(other.function.tenant())
                                        < tenantTurns.get(tenant);
                world.check(
                        !isAhead || !deservesTurn(other),
                        9,
                        "a function was overtaken",
                        other.function);
            }
        }
        usage.turn = ++turn;
        usage.begunMs = world.nowMs();
        tenantTurns.put(tenant, turn);
    }

    void afterRound() {
        // With less room, a large function may be saving up the memory that becomes free.
        if (leadership.isCurrent() && fleetMb() + Workers.LARGEST_MB <= share(Workers.FLEET_MB)) {
            for (final Usage usage : usages.values()) {
                world.check(
                        !deservesTurn(usage), 9, "a due event was left waiting", usage.function);
            }
        }
    }

    private boolean deservesTurn(final Usage usage) {
        return usage.open == 0
                && world.nowMs() >= Math.max(allFetchedMs, usage.backedOffUntilMs)
                && world.ledger.hasDue(usage.function, leadership.nowMs())
                && hasConcurrency(usage)
                && fitsTenant(usage, Workers.LARGEST_MB);
    }

    private boolean hasConcurrency(final Usage usage) {
        return usage.limits.reserved() >= 0
                ? usage.open < share(usage.limits.reserved())
                : tenantSum(usage, each -> each.limits.reserved() < 0 ? each.open : 0)
                        < share(usage.limits.unreserved());
    }

    private boolean hasMemory(final Usage usage) {
        final int moreMb = usage.limits.memoryMb();
        return usage.open % usage.limits.perSandbox() != 0
                || fitsTenant(usage, moreMb) && fleetMb() + moreMb <= share(Workers.FLEET_MB);
    }

    private boolean fitsTenant(final Usage usage, final int moreMb) {
        return usage.limits.tenantMb() == 0
                || tenantSum(usage, Usage::memoryMb) + moreMb <= share(usage.limits.tenantMb());
    }

    private long tenantSum(final Usage usage, final ToLongFunction<Usage> amount) {
        return usages.values().stream()
                .filter(each -> each.function.tenant().equals(usage.function.tenant()))
                .mapToLong(amount)
                .sum();
    }

    private long fleetMb() {
        return usages.values().stream().mapToLong(Usage::memoryMb).sum();
    }

    private long share(final long limit) {
        return Math.max(1, limit * world.ledger.limits.sharePercent() / 100);
    }

    private Usage usageOf(final long number) {
        return usages.get(world.ledger.facts.get(number).target.function());
    }
}
