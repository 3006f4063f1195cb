package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.scenario;
import static io.berth.simulation.mutants.Mutant.ofClient;
import static io.berth.simulation.mutants.Mutant.ofHeart;
import static io.berth.simulation.mutants.Mutant.ofWorker;

import java.util.List;

/** Mistakes with payloads and results that go in chunks. */
final class TransferMutants {
    private static final List<Mutant> ALL =
            List.of(
                    ofWorker(
                            "transfer: revokes a token whose payload moves",
                            "42",
                            "PayloadReceiver",
                            "slot != null && slot.isReceiving(token)",
                            "slot != null && token == 0",
                            "loses its placement",
                            scenario("a slow payload")),
                    ofHeart(
                            "transfer: stops a sandbox whose payload may still move",
                            "42",
                            "Invocations",
                            "? PayloadLimits.LONGEST_TRANSFER_NS",
                            "? 0",
                            "loses its placement",
                            scenario("a slow payload")),
                    ofWorker(
                            "transfer: ends a recalled booking while its payload moves",
                            "42",
                            "BookingEnds",
                            "if (slot.isReceiving(token) &&",
                            "if (token == 0 &&",
                            "loses its booking",
                            scenario("a slow payload under a booking that is recalled")),
                    ofWorker(
                            "transfer: waits for a payload that stands still",
                            "42",
                            "PayloadReceiver",
                            ">= PayloadLimits.STANDSTILL_NS",
                            "< 0",
                            "keeps its slot",
                            scenario("a payload that stands still")),
                    ofWorker(
                            "transfer: begins with a part of the payload",
                            "22",
                            "PayloadReceiver",
                            "if (arrival.isWhole()) {",
                            "if (fresh > 0) {",
                            "runs an incomplete payload",
                            scenario("a slow payload")),
                    ofWorker(
                            "transfer: forgets a payload that was cut",
                            "42",
                            "PayloadReceiver",
                            "memory.resume(slot.arrival);",
                            "",
                            "begins anew",
                            scenario("a payload cut past its expiry")),
                    ofClient(
                            "transfer: says NOT_RUN after the last chunk of a payload",
                            "15",
                            "Uploads",
                            "slot.payloadLeft |= position",
                            "slot.payloadLeft &= position",
                            "was told NOT_RUN",
                            scenario("a cancel after the last chunk")),
                    ofClient(
                            "transfer: gives up a call whose payload has left in part",
                            "15",
                            "Uploads",
                            "|= isSent && !isChunked",
                            "|= isSent",
                            "ends UNKNOWN",
                            scenario("a worker that dies amid a payload")),
                    ofClient(
                            "transfer: repeats a call whose stream has begun",
                            "13",
                            "Call",
                            "&& !hasStreamed",
                            "",
                            "not its own",
                            scenario("a worker that dies amid a stream")),
                    ofClient(
                            "transfer: takes a stream faster than it is read",
                            "42",
                            "Downloads",
                            "- output.resultUnread(download.call.attachment)",
                            "",
                            "not held back",
                            scenario("a stream that is read late")),
                    ofWorker(
                            "transfer: ends a stream without its last part",
                            "43",
                            "ResultSender",
                            "delivery.append(result.body);",
                            "",
                            "not its own",
                            scenario("a stream that is read late")),
                    ofWorker(
                            "transfer: drops a stream that is still being read",
                            "43",
                            "ResultSender",
                            "results.renew(nowNs, delivery.end);",
                            "",
                            "ends UNKNOWN",
                            scenario("a stream that is read late")));

    private TransferMutants() {}

    static List<Mutant> all() {
        return ALL;
    }
}
