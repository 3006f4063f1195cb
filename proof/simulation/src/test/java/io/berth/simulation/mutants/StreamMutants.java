package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.random;
import static io.berth.simulation.mutants.History.scenario;
import static io.berth.simulation.mutants.Mutant.ofHeart;

import java.util.List;

/**
 * Mistakes of the state machine about sessions, commands, reports, deadlines and what is kept
 * started.
 */
final class StreamMutants {
    private StreamMutants() {}

    private static final List<Mutant> ALL =
            List.of(
                    ofHeart(
                            "believes a former session of a worker",
                            "6",
                            "WorkerSessions",
                            "if (!isOfSession || lastApplied > workers.get(worker, "
                                    + "WorkerTable.LAST_COMMAND_ISSUED)",
                            "if (lastApplied > workers.get(worker, "
                                    + "WorkerTable.LAST_COMMAND_ISSUED)",
                            "unexpected .*worker .* ack ",
                            scenario("messages of a former session").withTwin()),
                    ofHeart(
                            "believes a former session of a client",
                            "6",
                            "ClientSessions",
                            "if (clients.get(client, ClientTable.SESSION_ID) != sessionId) {",
                            "if (clients.get(client, ClientTable.SESSION_ID) == NO_SESSION) {",
                            "a start for which no call waits",
                            scenario("messages of a former session").withTwin()),
                    ofHeart(
                            "forgets an unconfirmed command",
                            "19",
                            "WorkerCommands",
                            "if (command == NONE || table.get(command, CommandTable.NUMBER) > "
                                    + "confirmed) {",
                            "if (command == NONE || table.get(command, CommandTable.NUMBER) > "
                                    + "confirmed + 1) {",
                            "is not sent again",
                            random(3, 300)),
                    ofHeart(
                            "judges a report by the wrong number",
                            "27",
                            "WorkerReports",
                            "> workers.get(ofWorker, WorkerTable.REPORT_LAST_COMMAND)) {",
                            "> workers.get(ofWorker, WorkerTable.REPORT_LAST_EVENT)) {",
                            "forgot a sandbox although",
                            scenario("a start that crosses a report")),
                    ofHeart(
                            "loses deadlines",
                            "9",
                            "state/DeadlineQueue",
                            "return isTaken ? (long) kind << KIND_SHIFT | owner : PUT_RIGHT;",
                            "return isTaken && (owner & 3) != 1 ? (long) kind << KIND_SHIFT | owner "
                                    + ": PUT_RIGHT;",
                            "waits past its deadline",
                            random(1, 200)),
                    ofHeart(
                            "takes deadlines before they are due",
                            "9",
                            "state/DeadlineQueue",
                            "if (earliest > nowNs) {",
                            "if (earliest - 500_000_000L > nowNs) {",
                            "unexpected .*revoke ",
                            scenario("a payload under way to a worker that is cut off").withTwin()),
                    ofHeart(
                            "runs the version before",
                            "38",
                            "Sandboxes",
                            "return functions.get(function, FunctionTable.DELETED) == 1 || "
                                    + "functions.get(function, FunctionTable.VERSION) != "
                                    + "table.get(sandbox, SandboxTable.FUNCTION_VERSION);",
                            "return functions.get(function, FunctionTable.DELETED) == 1;",
                            "of another version",
                            scenario("a new version beside the former one")),
                    ofHeart(
                            "stops a sandbox too early",
                            "keep-alive",
                            "KeepAlive",
                            "return sinceNs + functions.get(function, FunctionTable.KEEP_ALIVE_NS);",
                            "return sinceNs + functions.get(function, FunctionTable.KEEP_ALIVE_NS) / 2;",
                            "an idle sandbox is stopped although no function",
                            scenario("nothing to do for a while").withTwin()));

    static List<Mutant> all() {
        return ALL;
    }
}
