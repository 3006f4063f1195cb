package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.judged;
import static io.berth.simulation.mutants.Mutant.ofClient;
import static io.berth.simulation.mutants.Mutant.ofHeart;

import java.util.List;

/** Mutants of rules 62 to 64. */
final class DemandMutants {
    private static final List<Mutant> ALL =
            List.of(
                    ofHeart(
                            "ignores the CPU cap",
                            "62",
                            "../demand/DemandBoard",
                            "Math.min(cap, step)",
                            "step",
                            "a backlog starts",
                            judged("a backlog of a computing function")),
                    ofHeart(
                            "advises the slots that another client holds",
                            "62",
                            "../demand/DemandBoard",
                            "entry.clients.size() > 1",
                            "false",
                            "a backlog starts",
                            judged("bursts that alternate between two clients of release 0.4")),
                    ofHeart(
                            "sizes only functions with bookings",
                            "62",
                            "../demand/DemandBoard",
                            "core.bookings.mode(function) != BookingMode.OFF",
                            "core.bookings.areAllowed(function)",
                            "a backlog fills",
                            judged("a backlog without bookings")),
                    ofHeart(
                            "sizes a function by its first calls",
                            "62",
                            "../demand/FirstCalls",
                            "areOver = !isNew",
                            "areOver = true",
                            "a backlog starts",
                            judged("slow first calls of a brief function")),
                    ofHeart(
                            "gives first calls only a few milliseconds to speed up",
                            "62",
                            "../demand/FirstCalls",
                            "client.recentShortestRunNs < SLOWEST_CALL_NS",
                            "false",
                            "a backlog starts",
                            judged("first calls that take longer than a report")),
                    ofHeart(
                            "counts the cores of a host once for each worker",
                            "62",
                            "../demand/DemandBoard",
                            "core.places.hasOwnWorker(row)",
                            "false",
                            "a backlog starts",
                            judged("brief calls on a host with three workers")),
                    ofHeart(
                            "adds up the fractions of small workers",
                            "62",
                            "../demand/EligibleCpu",
                            "share * roundedUp / cores",
                            "share",
                            "stays idle",
                            judged("three workers with half a core each")),
                    ofHeart(
                            "prepares nothing for an alias's rollback",
                            "64",
                            "HandoverRules",
                            "core.aliases.rollbackTarget(alias)",
                            "NONE",
                            "waits for a start",
                            judged("a handover for an alias's rollback")),
                    ofHeart(
                            "counts waiting as CPU time",
                            "62",
                            "../demand/SlotRule",
                            "(cost.cpuNs() + OWN_CPU_NS)",
                            "cost.runNs()",
                            "beside idle CPUs",
                            judged("a backlog of a waiting function")),
                    ofHeart(
                            "caps a function that blocks",
                            "62",
                            "../demand/DemandBoard",
                            "2 * client.running",
                            "0",
                            "still wait",
                            judged("an advised function that blocks")),
                    ofHeart(
                            "leaves a second tenant only unused CPU",
                            "62",
                            "../demand/DemandBoard",
                            "Math.max(equal,",
                            "Math.max(0,",
                            "two tenants share",
                            judged("two tenants with backlogs")),
                    ofHeart(
                            "moves brief calls beside idle CPU",
                            "58",
                            "Rebalancer",
                            "!core.loads.hasIdleCpu(from)",
                            "true",
                            "may not move|brief calls leave",
                            judged("brief calls beside other programs")),
                    ofClient(
                            "ignores the advised slots",
                            "63",
                            "SlotWindow",
                            "slots > 0 && inUse >= slots",
                            "false",
                            "a backlog starts",
                            judged("a backlog of a computing function")),
                    ofClient(
                            "reports for each held call",
                            "63",
                            "DemandReports",
                            "line.window.waitsForCpu(nowNs) ? aligned(nowNs, line.reportIntervalNs)",
                            "true ? nowNs",
                            "fills the log",
                            judged("a backlog of a computing function")),
                    ofClient(
                            "keeps bookings far above the advice",
                            "63",
                            "SlotWindow",
                            "inUse - unplaced > 2 * slots",
                            "false",
                            "surplus bookings stay",
                            judged("advised bookings that begin to compute")),
                    ofClient(
                            "holds calls beyond a limit",
                            "63",
                            "SlotWindow",
                            "running() + waiting - admitted",
                            "0",
                            "pass a limit",
                            judged("a backlog beyond a limit")),
                    ofClient(
                            "keeps calls that would only time out",
                            "63",
                            "Overload",
                            "lateCalls >= LATE_CALLS",
                            "false",
                            "hopeless calls stay",
                            judged("an overload whose callers time out")),
                    ofClient(
                            "sheds calls that may wait",
                            "63",
                            "Overload",
                            "&& !call.request.mayWait()",
                            "",
                            "rejected early",
                            judged("an overload of calls that may wait")),
                    ofClient(
                            "serves the oldest calls during an overload",
                            "63",
                            "BookingPool",
                            "overload.isOn(nowNs)",
                            "false",
                            "costs throughput",
                            judged("an overload of calls that may wait")),
                    ofClient(
                            "requests slots for the oldest calls during an overload",
                            "63",
                            "BookingPool",
                            "overload.isOn(calledNs)",
                            "false",
                            "costs throughput",
                            judged("an overload of calls that may wait")),
                    ofClient(
                            "starts each call just before its deadline",
                            "63",
                            "CallQueue",
                            "backlogs.onTimeout(nowNs, slot);",
                            "",
                            "costs throughput",
                            judged("an overload of calls with short deadlines")),
                    ofHeart(
                            "revokes bookings at a deployment with a handover",
                            "64",
                            "Recalls",
                            "core.handovers.isUnderWay(ofFunction)",
                            "false",
                            "ends during",
                            judged("a deployment with a handover")),
                    ofHeart(
                            "revokes bookings at a drain with a handover",
                            "64",
                            "Sweeps",
                            "&& !core.handovers.spares(sandbox)",
                            "",
                            "ends during",
                            judged("a drain with a handover")),
                    ofHeart(
                            "keeps bookings after a handover",
                            "64",
                            "HandoverRules",
                            "core.invocations.revoke(booking);",
                            "",
                            "outlasts",
                            judged("a drain with a handover")),
                    ofHeart(
                            "allows no bookings in a handover with a long timeout",
                            "64",
                            "Bookings",
                            "|| core.handovers.isUnderWay(function)",
                            "",
                            "has no bookings",
                            judged("a handover with a long timeout")),
                    ofHeart(
                            "keeps the bookings of a long timeout after a handover",
                            "64",
                            "HandoverRules",
                            "core.recalls.endUnwanted(function);",
                            "",
                            "outlasts",
                            judged("a handover with a long timeout")),
                    ofHeart(
                            "replaces no sandbox of a stopped worker",
                            "64",
                            "WorkerEventHandler",
                            "core.handovers.replace(sandbox);",
                            "",
                            "waits for a start",
                            judged("a busy worker that is stopped")),
                    ofHeart(
                            "sets no timer for a handover",
                            "64",
                            "HandoverRules",
                            "+ LONGEST_NS); onTimer(function);",
                            "+ LONGEST_NS);",
                            "outlasts",
                            judged("a handover that nobody ends")));

    private DemandMutants() {}

    static List<Mutant> all() {
        return ALL;
    }
}
