package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.random;
import static io.berth.simulation.mutants.History.scenario;
import static io.berth.simulation.mutants.Mutant.ofClient;

import java.util.List;

/** Mistakes of the client's protocol. */
final class ClientMutants {
    private ClientMutants() {}

    private static final List<Mutant> ALL =
            List.of(
                    ofClient(
                            "says that it never ran although the payload has left",
                            "15",
                            "CallQueue",
                            "final boolean mayRun = slot != null && slot.payloadLeft;",
                            "final boolean mayRun = false;",
                            "was told NOT_RUN",
                            random(2, 400)),
                    ofClient(
                            "takes a lost run for one that never began",
                            "15",
                            "ResponseHandler",
                            "final boolean mayHaveRun = slot.payloadLeft && message.token() == "
                                    + "slot.placement.token;",
                            "final boolean mayHaveRun = false;",
                            "was told NOT_RUN",
                            scenario("a worker that lives through its grace")),
                    ofClient(
                            "forgets that the payload has left",
                            "15",
                            "Uploads",
                            "slot.payloadLeft |= isSent && !isChunked;",
                            "",
                            "was told NOT_RUN",
                            scenario("a worker that lives through its grace")),
                    ofClient(
                            "gives up its id with its session",
                            "16",
                            "ClientSession",
                            "state = State.DISCONNECTED; helloAtNs = Alarm.NEVER; resyncAtNs = "
                                    + "Alarm.NEVER;",
                            "state = State.DISCONNECTED; clientId = 0; helloAtNs = Alarm.NEVER; "
                                    + "resyncAtNs = Alarm.NEVER;",
                            "timed out waiting",
                            scenario("a client that comes back")),
                    ofClient(
                            "lets a call go on past its deadline",
                            "ends",
                            "CallQueue",
                            "} else if (call != null && nowNs >= call.deadlineAtNs) {",
                            "} else if (call != null && nowNs >= call.deadlineAtNs + 5_000_000_000L) "
                                    + "{",
                            "after its deadline",
                            random(1, 300)),
                    ofClient(
                            "repeats what may have run",
                            "15",
                            "CallCompleter",
                            "if ((!mayHaveRun || mayRepeat) && retry(nowNs, call, 0)) {",
                            "if (retry(nowNs, call, 0)) {",
                            "is not safe to repeat",
                            scenario("a worker that begins anew amid a run")),
                    ofClient(
                            "takes a refusal for a proof",
                            "15, 40",
                            "ResponseHandler",
                            "if (message.reason() == RefuseReason.MALFORMED)",
                            "slot.payloadLeft = false; if (message.reason() == RefuseReason.MALFORMED)",
                            "is not safe to repeat",
                            scenario("a worker that begins anew amid a run")),
                    ofClient(
                            "takes the result of another token",
                            "40",
                            "ResponseHandler",
                            "|| sequence != slot.placement.sequence || !slot.placed || token != "
                                    + "slot.placement.token",
                            "|| !slot.placed",
                            "a result that is not its own",
                            random(3, 1500)));

    static List<Mutant> all() {
        return ALL;
    }
}
