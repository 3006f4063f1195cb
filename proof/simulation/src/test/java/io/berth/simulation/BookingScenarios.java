package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.client.protocol.Placement;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SimulatedCall;
import io.berth.wire.BookingMark;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Directed histories of three clients that book one function. Beside all checks of the simulation
 * they ask for what Bookings.tla and Shares.tla promise in the long run, within a time: a call is
 * served, shares come to rest, no slot is leaked.
 */
final class BookingScenarios {
    static final Map<String, Consumer<BookingScenarios>> ALL =
            new TreeMap<>(
                    Map.of(
                            "a call behind those of the client that holds the slot",
                            BookingScenarios::behindHolder,
                            "a call that waited before the slot was booked",
                            BookingScenarios::beforeBooking,
                            "a long run under the oldest booking",
                            BookingScenarios::longRun,
                            "two clients that want all of three slots",
                            BookingScenarios::oddSlots,
                            "a booking whose payload never comes",
                            BookingScenarios::unheard,
                            "an idle booking of a client that stands still",
                            BookingScenarios::idle,
                            "a late copy of a refused run",
                            BookingScenarios::lateCopy,
                            "a late copy of a run that has ended",
                            BookingScenarios::repeat,
                            "a refusal between a recall and its withdrawal",
                            BookingScenarios::withdrawnRecall,
                            "a worker that begins anew amid a booked run",
                            BookingScenarios::newLife));

    private static final long SHORT_NS = 10 * MS;

    /** Just below the time limit of the function. */
    private static final long LONG_NS = 4_500 * MS;

    /** Time for several messages to be late, and far less than a long run. */
    private static final long SOON_NS = 2 * SECOND;

    private final Scenario scenario;
    private final World world;
    private boolean isBusy = true;

    BookingScenarios(final Tampering tampering) {
        scenario = Scenario.booking(3, 2, SHORT_NS, tampering);
        world = scenario.world();
    }

    Scenario scenario() {
        return scenario;
    }

    void run(final String name) {
        ALL.get(name).accept(this);
        isBusy = false;
        scenario.finish();
    }

    // ---- recalls

    private void behindHolder() {
        limit(1);
        book(0);
        keepBusy(0, 3);
        scenario.pass(SECOND);
        expectServed(call(1));
    }

    private void beforeBooking() {
        limit(1);
        final SimulatedCall unbooked = beginLongRun(2);
        // The first call of a client does not book.
        scenario.client().cancel(call(0));
        keepBusy(0, 3);
        scenario.pass(SECOND);
        final SimulatedCall waiting = call(1);
        scenario.awaitEnd(unbooked);
        expectServed(waiting);
    }

    private void longRun() {
        limit(2);
        book(0);
        beginLongRun(0);
        book(1);
        keepBusy(1, 1);
        expectServed(call(2));
    }

    private void oddSlots() {
        limit(3);
        keepBusy(0, 3);
        keepBusy(1, 3);
        scenario.pass(2 * SOON_NS);
        final long before = scenario.said("recallBooking");
        scenario.pass(SOON_NS);
        final long recalls = scenario.said("recallBooking") - before;
        if (recalls > 0) {
            throw new CheckFailure("shares do not come to rest: " + recalls + " more recalls");
        }
    }

    // ---- ends and refusals

    private void unheard() {
        limit(2);
        world.workers.forEach(
                worker ->
                        world.payloads.breakConnection(
                                scenario.client().name(), worker.name(), 15 * SECOND));
        call(0);
        call(0);
        scenario.until(
                () ->
                        scenario.said("placed") > 0
                                && BookingMark.isBooking(
                                        scenario.lastPlaced().number("payloadLength")),
                "a booking");
        final long token = scenario.lastToken();
        // So that it is not the client who gives the booking back.
        scenario.client().stall(6 * SECOND);
        scenario.pass(world.operator.cell().placementExpiryNs());
        expectSoon(
                () -> !world.checker.state().held().containsKey(token),
                "a booking stays of which its worker never heard: " + token);
    }

    private void idle() {
        limit(1);
        book(0);
        final long token = scenario.lastToken();
        scenario.client().stall(SOON_NS);
        expectSoon(
                () -> !world.checker.state().held().containsKey(token),
                "an idle booking stays: " + token);
        scenario.until(scenario.client()::isResponsive, "the client to go on");
        scenario.pass(100 * MS);
        expectServed(call(0));
    }

    private void repeat() {
        limit(1);
        book(0);
        final SimulatedCall call = call(0);
        scenario.awaitEnd(call);
        runOf(call, call.recordedRun).run();
    }

    private void lateCopy() {
        limit(1);
        book(0);
        final SimulatedCall running = beginLongRun(0);
        final Runnable next = runAfter(running);
        next.run();
        scenario.awaitEnd(running);
        next.run();
    }

    private void withdrawnRecall() {
        limit(1);
        book(0);
        final SimulatedCall running = beginLongRun(0);
        final Runnable next = runAfter(running);
        final SimulatedCall other = call(1);
        scenario.pass(SECOND);
        next.run();
        world.clients.get(1).cancel(other);
        scenario.awaitEnd(running);
        next.run();
    }

    /** Without a leader the refusal of the new life comes before any word of the log. */
    private void newLife() {
        limit(1);
        book(0);
        final SimulatedCall running = beginLongRun(0);
        world.workers.forEach(SimulatedWorker::crash);
        world.workers.forEach(worker -> world.time.after(100 * MS, worker::startAgain));
        scenario.changeLeader(8 * SECOND, 0);
        scenario.awaitEnd(running);
    }

    /** Calls without a pause for longer than two bookings last, and expects no new placement. */
    void renewal() {
        limit(1);
        book(0);
        final long placements = scenario.said("placed");
        final long endNs = world.time.nowNs() + 61 * SECOND;
        scenario.runsTake(50 * SHORT_NS);
        while (world.time.nowNs() < endNs) {
            scenario.awaitEnd(call(0));
        }
        if (scenario.said("placed") != placements) {
            throw new CheckFailure("a call had to wait for a new booking");
        }
        scenario.finish();
    }

    // ---- steps

    private void limit(final int slots) {
        world.operator.createFunction(Scenario.settings(slots));
        scenario.pass(SECOND);
    }

    private SimulatedCall call(final int client) {
        return world.clients.get(client).call(Scenario.FUNCTION, 30 * SECOND, 0, true, false);
    }

    /** Call after call, until the client has a booking. */
    private void book(final int client) {
        for (int i = 0; i < 50; i++) {
            final SimulatedCall call = call(client);
            scenario.awaitEnd(call);
            if (call.recordedRun > 1) {
                return;
            }
        }
        throw new IllegalStateException("client " + client + " does not book");
    }

    private SimulatedCall beginLongRun(final int client) {
        scenario.runsTake(LONG_NS);
        final SimulatedCall call = call(client);
        scenario.awaitBegin(call);
        scenario.runsTake(SHORT_NS);
        return call;
    }

    private void keepBusy(final int client, final int callers) {
        for (int i = 0; i < callers; i++) {
            callAfter(client, call(client));
        }
    }

    private void callAfter(final int client, final SimulatedCall call) {
        if (isBusy) {
            world.time.after(MS, () -> callAfter(client, call.isOpen() ? call : call(client)));
        }
    }

    /** The next run, from a client that does not wait for the result. */
    private Runnable runAfter(final SimulatedCall running) {
        return runOf(running, running.recordedRun + 1);
    }

    /** Hands the worker a run of the newest booking. */
    private Runnable runOf(final SimulatedCall call, final long number) {
        final Placement placement = scenario.overheard(scenario.lastPlaced());
        placement.sequence = number;
        final byte[] message = world.wire.run(placement, call.payload());
        final long replyTo = world.replyTo(scenario.client(), scenario.client().life());
        return () -> world.workerAt(placement.endpoint).onCaller(message, replyTo);
    }

    private void expectServed(final SimulatedCall call) {
        expectSoon(() -> call.begins > 0, "not served beside a booking that goes on: " + call);
    }

    private void expectSoon(final BooleanSupplier condition, final String otherwise) {
        final long latestNs = world.time.nowNs() + SOON_NS;
        scenario.until(
                () -> condition.getAsBoolean() || world.time.nowNs() > latestNs, "time to pass");
        if (!condition.getAsBoolean()) {
            throw new CheckFailure(otherwise);
        }
    }
}
