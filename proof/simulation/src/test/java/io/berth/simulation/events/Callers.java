package io.berth.simulation.events;

import io.berth.events.EventState;
import io.berth.events.InvokeConfig;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.RetryPolicy;
import io.berth.events.Schedule;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.events.dispatch.Scheduler;
import io.berth.events.state.Command;
import io.berth.simulation.model.SimulationRandom;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/** Callers and operators. Their requests reach any leadership that believes that it leads. */
final class Callers {
    private static final int MAX_TRIES = 5;

    private final EventSimulation world;
    private final SimulationRandom random;

    Callers(final EventSimulation world) {
        this.world = world;
        random = world.random.fork();
    }

    void setUp() {
        limit();
        DueTimes.NAMES.forEach(this::putSchedule);
        Workers.FUNCTIONS.forEach(this::configure);
        if (random.perMille(300)) {
            final Target ping = Target.of("a", "plain:ping");
            forward(ping, "shared:pong");
            forward(Target.of("a", "shared:pong"), ping.qualifiedName());
            submit(ping);
        }
    }

    private void forward(final Target from, final String to) {
        send(new Command.PutConfig(new InvokeConfig(from, RetryPolicy.DEFAULT, to, to, 0)));
    }

    void act() {
        final Target function = world.pick(Workers.FUNCTIONS);
        switch (random.below(14)) {
            case 0 -> limit();
            case 1 -> configure(function);
            case 2 -> pause(paused -> new Command.Pause(function, paused), 100_000);
            case 3 -> pause(Command.PauseStore::new, random.perMille(150) ? 130_000 : 3_000);
            case 4, 5 -> putSchedule(world.pick(DueTimes.NAMES));
            case 6 ->
                    change(
                            EventState.FAILED,
                            fact -> new Command.Replay(fact.target.tenant(), fact.id));
            case 7 ->
                    change(
                            world.pick(List.of(EventState.values())),
                            fact -> new Command.Cancel(fact.target.tenant(), fact.id));
            case 8 ->
                    change(
                            EventState.DONE,
                            fact ->
                                    new Command.Accept(
                                            new NewEvent(
                                                    fact.id, fact.target, new byte[0], 0, "")));
            case 9 -> {
                if (!world.ledger.ends.isEmpty()) {
                    send(world.pick(world.ledger.ends));
                }
            }
            default -> {
                for (int i = random.below(8); i >= 0; i--) {
                    submit(random.perMille(600) ? function : world.pick(Workers.FUNCTIONS));
                }
            }
        }
    }

    private void limit() {
        send(
                new Command.SetLimits(
                        new StoreLimits(
                                random.between(20_000, 80_000),
                                random.between(6_000, 30_000),
                                50 + random.below(51),
                                random.between(1, 30_000))));
    }

    private void configure(final Target function) {
        final List<String> destinations = List.of("", "", function.function() + ":records");
        final RetryPolicy retries =
                new RetryPolicy(random.below(3), world.pick(List.of(60, 3_600)));
        send(
                new Command.PutConfig(
                        new InvokeConfig(
                                function,
                                retries,
                                world.pick(destinations),
                                world.pick(destinations),
                                0)));
    }

    private void pause(final Function<Boolean, Command> command, final long longestMs) {
        send(command.apply(true));
        world.after(random.between(1, longestMs), () -> send(command.apply(false)));
    }

    private void putSchedule(final String name) {
        final Schedule schedule = world.ledger.dueTimes.revise(name);
        ask(
                leader ->
                        leader.append(
                                Scheduler.put(
                                        schedule,
                                        DueTimes.stored(leader.view, name),
                                        world.group.agreedMs(leader.member)),
                                outcome -> {}));
    }

    private void change(final EventState state, final Function<Ledger.Fact, Command> command) {
        final List<Ledger.Fact> found =
                world.ledger.facts.values().stream().filter(fact -> fact.state == state).toList();
        if (!found.isEmpty()) {
            send(command.apply(world.pick(found)));
        }
    }

    void liftRestrictions() {
        send(new Command.SetLimits(new StoreLimits(1 << 30, 1 << 30, 80, 1_000)));
        send(new Command.PauseStore(false));
        Workers.FUNCTIONS.forEach(function -> send(new Command.Pause(function, false)));
    }

    void send(final Command command) {
        ask(leader -> leader.append(command, outcome -> {}));
    }

    private void ask(final Consumer<Leadership> request) {
        final List<Leadership> active =
                world.group.leaderships.stream().filter(Leadership::isActive).toList();
        if (!active.isEmpty()) {
            request.accept(world.pick(active));
        }
    }

    private void submit(final Target target) {
        final UUID id = new UUID(random.nextLong(), random.nextLong());
        final byte[] payload =
                id.toString().repeat(1 + random.below(4)).getBytes(StandardCharsets.UTF_8);
        final long delayMs = random.perMille(200) ? random.between(1, 40_000) : 0;
        new Submission(new NewEvent(id, target, payload, delayMs, "")).retry();
    }

    private final class Submission {
        private final NewEvent event;
        private int tries;
        private boolean isAnswered;

        Submission(final NewEvent event) {
            this.event = event;
        }

        void retry() {
            if (!isAnswered && tries++ < MAX_TRIES) {
                ask(this::offer);
                world.after(random.between(50, 4_000), this::retry);
            }
        }

        private void offer(final Leadership leader) {
            final Outcome outcome = leader.view.check(event);
            if (outcome == Outcome.OK) {
                leader.append(new Command.Accept(event), this::onResponse);
            } else {
                onResponse(outcome);
            }
        }

        private void onResponse(final Outcome outcome) {
            if (!world.strikes(150)) {
                isAnswered = true;
                world.reach("response " + outcome);
                // After a lost response, a refusal says nothing about the earlier tries.
                if (outcome.isAccepted() || tries == 1) {
                    world.ledger.onResponse(event.id(), outcome);
                }
            }
        }
    }
}
