package io.berth.simulation;

import static io.berth.simulation.LoadScene.expect;
import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;
import static io.berth.wire.PayloadLimits.CHUNK;
import static io.berth.wire.PayloadLimits.WINDOW;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.simulation.model.CallBytes;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.model.Transfer;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Directed histories in which something happens to a transfer half way. */
final class TransferScenarios {
    static final Map<String, Consumer<TransferScenarios>> ALL = new TreeMap<>();

    static {
        ALL.put("a slow payload", TransferScenarios::slow);
        ALL.put("a slow payload under a booking that is recalled", TransferScenarios::recalled);
        ALL.put("a payload that stands still", TransferScenarios::standstill);
        ALL.put("a payload that trickles for ever", TransferScenarios::trickle);
        ALL.put("a payload cut for a moment", of -> of.cutPayload(500 * MS));
        ALL.put("a payload cut past its expiry", of -> of.cutPayload(4 * SECOND));
        ALL.put("a worker that dies amid a payload", TransferScenarios::deathInPayload);
        ALL.put("a cancel after the last chunk", TransferScenarios::lateCancel);
        ALL.put("a stream that is cut", TransferScenarios::cutStream);
        ALL.put("a stream that is read late", TransferScenarios::lateReader);
        ALL.put("a stream whose way stays cut", TransferScenarios::lostStream);
        ALL.put("a worker that dies amid a stream", TransferScenarios::deathInStream);
        ALL.put("a caller that dies amid a stream", TransferScenarios::callerGone);
    }

    private static final int CHUNKS = 100;
    private static final int LENGTH = CHUNKS * CHUNK;

    private final Scenario scenario;
    private final World world;

    TransferScenarios(final Tampering tampering) {
        scenario = Scenario.transferring(tampering);
        world = scenario.world();
    }

    Scenario scenario() {
        return scenario;
    }

    void run(final String name) {
        ALL.get(name).accept(this);
        scenario.finish();
    }

    // ---- payloads

    /** It takes longer than expiry, time limit and margin together. */
    private void slow() {
        final SimulatedCall call = upload(0);
        scenario.pass(SECOND);
        final long token = call.recordedToken;
        feed(call, CHUNKS, 120 * MS);
        expectEnd(call, ClientEnd.RAN, EndReason.NONE);
        expect(call.recordedToken == token, "a payload that moves loses its placement");
    }

    private void recalled() {
        world.operator.createFunction(Scenario.settings(1));
        scenario.pass(SECOND);
        scenario.warm().client().cancel(upload(0)); // only a call soon after another books
        final SimulatedCall first = upload(LENGTH);
        scenario.awaitEnd(first);
        final SimulatedCall call = upload(0);
        feed(call, CHUNKS / 5, 120 * MS);
        final SimulatedCall other = callOfAnother();
        feed(call, CHUNKS, 120 * MS);
        expectEnd(call, ClientEnd.RAN, EndReason.NONE);
        expect(call.recordedRun == 2, "a payload that moves loses its booking");
        expectEnd(other, ClientEnd.RAN, EndReason.NONE);
    }

    private void standstill() {
        final SimulatedCall call = upload(LENGTH / 2);
        scenario.pass(SECOND);
        final long token = call.recordedToken;
        scenario.pass(3 * SECOND);
        expect(call.recordedToken > token, "a payload that stands still keeps its slot");
        scenario.client().cancel(call);
        expectEnd(call, ClientEnd.NOT_RUN, EndReason.CANCELLED);
    }

    private void trickle() {
        final SimulatedCall call = upload(CHUNK);
        scenario.pass(500 * MS);
        final long token = call.recordedToken;
        feed(call, 82, 1_500 * MS);
        expect(call.recordedToken == token + 1, "a trickle has its slot for other than 120 s");
        call.available = LENGTH;
        expectEnd(call, ClientEnd.RAN, EndReason.NONE);
    }

    private void cutPayload(final long durationNs) {
        final SimulatedCall call = upload(LENGTH);
        scenario.until(() -> world.payloads.bulkBytes() > LENGTH / 2, "half of the payload");
        cut(durationNs);
        expectEnd(call, ClientEnd.RAN, EndReason.NONE);
        expectWentOn();
    }

    private void deathInPayload() {
        final SimulatedCall call = upload(LENGTH / 2);
        scenario.pass(SECOND);
        restartWorker();
        call.available = LENGTH;
        expectEnd(call, ClientEnd.RAN, EndReason.NONE);
    }

    private void lateCancel() {
        scenario.runsTake(SECOND);
        final SimulatedCall call = upload(LENGTH);
        scenario.awaitBegin(call);
        scenario.client().cancel(call);
        scenario.finish(); // the checkers speak first
        expectEnd(call, ClientEnd.RAN, EndReason.CANCELLED);
    }

    // ---- streams

    private void cutStream() {
        final SimulatedCall call = stream(true);
        scenario.until(() -> call.streamed > LENGTH / 2, "half of the stream");
        cut(8 * SECOND);
        expectEnd(call, ClientEnd.RAN, EndReason.NONE);
        expectWentOn();
    }

    private void lateReader() {
        final SimulatedCall call = stream(false);
        scenario.pass(3 * SECOND);
        expect(
                call.streamed == WINDOW && scenario.worker().runs().get(0).written < 3 * WINDOW,
                "the function is not held back");
        expectEnd(callOfAnother(), ClientEnd.RAN, EndReason.NONE);
        scenario.pass(50 * SECOND);
        call.isReading = true;
        expectEnd(call, ClientEnd.RAN, EndReason.NONE);
    }

    private void lostStream() {
        final SimulatedCall call = stream(true);
        cut(40 * SECOND);
        expectEnd(call, ClientEnd.UNKNOWN, EndReason.RESULT_LOST);
        scenario.pass(10 * SECOND);
        expect(scenario.worker().protocol().keptResultBytes() == 0, "a lost stream is kept");
    }

    private void deathInStream() {
        final SimulatedCall call = stream(true);
        restartWorker();
        expectEnd(call, ClientEnd.UNKNOWN, EndReason.WORKER_LOST);
    }

    private void callerGone() {
        world.operator.createFunction(Scenario.settings(1, 60 * SECOND));
        scenario.pass(SECOND);
        scenario.runsTake(50 * SECOND);
        begin(false);
        scenario.client().crash();
        scenario.pass(9 * SECOND);
        expect(scenario.worker().protocol().running() == 1, "the caller has no grace");
        scenario.pass(20 * SECOND);
        expect(scenario.worker().protocol().counts().cancelled == 1, "the run is not cancelled");
    }

    // ---- steps

    private SimulatedCall upload(final int available) {
        final SimulatedCall call = call(Transfer.small(LENGTH), false);
        call.available = available;
        return call;
    }

    private void feed(final SimulatedCall call, final int chunks, final long pauseNs) {
        for (int i = 0; i < chunks; i++) {
            call.available = Math.min(LENGTH, call.available + CHUNK);
            scenario.pass(pauseNs);
        }
    }

    private SimulatedCall stream(final boolean isReading) {
        scenario.runsTake(4 * SECOND);
        return begin(isReading);
    }

    private SimulatedCall begin(final boolean isReading) {
        final SimulatedCall call = call(new Transfer(CallBytes.HEAD, LENGTH + 1, true), true);
        call.isReading = isReading;
        scenario.until(() -> call.streamed > 0, "the first byte");
        expect(scenario.worker().protocol().running() == 1, "the first byte waits for the end");
        return call;
    }

    private SimulatedCall call(final Transfer transfer, final boolean safeToRepeat) {
        scenario.client().carryNext(transfer);
        return scenario.client().call(Scenario.FUNCTION, 150 * SECOND, 0, true, safeToRepeat);
    }

    private SimulatedCall callOfAnother() {
        return world.clients.get(1).call(Scenario.FUNCTION, 30 * SECOND, 0, true, false);
    }

    private void cut(final long durationNs) {
        world.payloads.breakConnection(
                scenario.client().name(), scenario.worker().name(), durationNs);
    }

    private void restartWorker() {
        scenario.worker().crash();
        scenario.pass(SECOND);
        scenario.worker().startAgain();
    }

    private void expectWentOn() {
        expect(world.payloads.bulkBytes() < LENGTH + 2 * WINDOW, "a cut transfer begins anew");
    }

    private void expectEnd(final SimulatedCall call, final ClientEnd end, final EndReason reason) {
        scenario.awaitEnd(call);
        expect(
                call.end == end && call.reason == reason,
                call + " ends " + call.end + " " + call.reason);
    }
}
