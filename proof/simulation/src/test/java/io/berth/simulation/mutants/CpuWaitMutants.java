package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.besideTwin;
import static io.berth.simulation.mutants.History.judged;
import static io.berth.simulation.mutants.Mutant.ofClient;
import static io.berth.simulation.mutants.Mutant.ofHeart;

import java.util.List;
import java.util.stream.Stream;

/** Mistakes in waiting for CPU and in moving: rules 57 and 58. */
final class CpuWaitMutants {
    private CpuWaitMutants() {}

    private static final List<Mutant> OF_CONDITIONS =
            List.of(
                    ofHeart(
                            "starts sandboxes on a saturated worker",
                            "57",
                            "ColdStarts",
                            "if (waitsForCpu(function, worker)) {",
                            "if (false) {",
                            "gets a new sandbox though",
                            judged("a held function that blocks unmeasured")),
                    ofHeart(
                            "grants idle sandboxes on a saturated worker",
                            "57",
                            "QueueScheduler",
                            "!isPaid && !isRecalled &&",
                            "false &&",
                            "gets a sandbox though",
                            judged("idle sandboxes on a saturated worker")),
                    ofHeart(
                            "trusts a report from before the burst",
                            "57.1",
                            "CpuGate",
                            "&& !reaches(here, worker, START_LOAD)) {",
                            ") {",
                            "gets a new sandbox though",
                            judged("a burst after a pause")),
                    ofHeart(
                            "starts several sandboxes on a starved worker",
                            "57",
                            "CpuGate",
                            "< STARVED_CPU",
                            "< 0",
                            "gets a new sandbox though",
                            judged("a burst on a starved worker")),
                    ofHeart(
                            "holds a start beside CPUs that are not saturated",
                            "57.1",
                            "CpuGate",
                            "if (!isSaturated(function, worker, START_LOAD) &&",
                            "if (!isSaturated(function, worker, START_LOAD / 2) &&",
                            "condition 1",
                            judged("more callers than CPUs")),
                    ofHeart(
                            "holds a function below its fair share",
                            "57.2",
                            "CpuGate",
                            ">= times * fair;",
                            ">= 0;",
                            "condition 2",
                            besideTwin(64)),
                    ofHeart(
                            "holds long calls",
                            "57.3",
                            "CpuGate",
                            "soloNs < LONG_CALL_NS &&",
                            "",
                            "condition 3",
                            judged("long calls on one core")),
                    ofHeart(
                            "holds a call for most of its deadline",
                            "57.3",
                            "CpuGate",
                            "&& expectedWaitNs(function) < longestWaitNs(deadlineNs);",
                            ";",
                            "condition 3",
                            judged("short deadlines and a short queue")),
                    ofHeart(
                            "lets calls share the CPUs into their timeout",
                            "57.3",
                            "CpuGate",
                            "return sharedNs >",
                            "return 0 >",
                            "gets a new sandbox though",
                            judged("long calls on one core")),
                    ofHeart(
                            "holds a queue that is filling",
                            "57.4",
                            "CpuGate",
                            "|| isQueueFilling(function)",
                            "",
                            "condition 4",
                            judged("short deadlines and a short queue")),
                    ofHeart(
                            "holds a function that has stalled",
                            "57.5",
                            "CpuGate",
                            "|| hasStalled(function)",
                            "",
                            "condition 5",
                            judged("a held function that blocks unmeasured")),
                    ofHeart(
                            "holds a function beside idle CPUs",
                            "57.6",
                            "CpuGate",
                            "|| isWronglyPredicted(function, worker)",
                            "",
                            "condition 6",
                            judged("a held function beside idle CPUs")),
                    ofHeart(
                            "holds the requests of a client that holds no calls",
                            "57.7",
                            "CpuGate",
                            "return (flags & InvokeFlags.MAY_BOOK) == 0",
                            "return true",
                            "condition 7",
                            judged("a client that holds no calls on one core")),
                    ofHeart(
                            "never tries a held function again",
                            "57",
                            "CpuGate",
                            "core.scheduler.wakeAt(function, state.nowNs() + RETRY_NS);",
                            "",
                            "condition 5",
                            judged("a held function that blocks unmeasured")));

    private static final List<Mutant> OF_HELD_CALLS =
            List.of(
                    ofHeart(
                            "admits held calls beyond a limit",
                            "57",
                            "ConcurrencyLimits",
                            "> 0 && !holdsCalls)",
                            "> 0)",
                            "waits over a limit",
                            judged("a burst beyond a limit with bookings")),
                    ofClient(
                            "holds calls that no request covers",
                            "57",
                            "RequestCover",
                            "return asking >= needed();",
                            "return asking >= Math.min(1, needed());",
                            "pass a limit",
                            judged("a burst beyond a limit with bookings")),
                    ofClient(
                            "makes a request for each call without mayWait",
                            "57",
                            "BookedRuns",
                            "(call.request.mayWait() || core.session.countsHeldCalls())",
                            "call.request.mayWait()",
                            "within all limits has not run|requests for",
                            judged("a burst beyond a limit with bookings")),
                    ofClient(
                            "sets holdsCalls below level 3",
                            "57",
                            "ClientSession",
                            "return LevelRule.HELD_CALLS.appliesAt(featureLevel);",
                            "return true;",
                            "INVALID_ARGUMENT",
                            judged("a level that is raised")));

    private static final List<Mutant> OF_MOVES =
            List.of(
                    ofHeart(
                            "never moves a function without bookings",
                            "58",
                            "Invocations",
                            "if (isHot &&",
                            "if (false &&",
                            "stays on a worker",
                            judged("a worker that loses its CPU")),
                    ofHeart(
                            "never ends a booking for a better sandbox",
                            "58",
                            "Rebalancer",
                            "hasMoved = true; core.invocations.revoke(booking); } else {",
                            "} else {",
                            "much better sandbox",
                            judged("a booking whose worker loses its CPU")),
                    ofHeart(
                            "moves for a small gain",
                            "58",
                            "Rebalancer",
                            "* GAIN;",
                            "* (ONE + 100);",
                            "may not move|gains too little|is not hot",
                            judged("a booking whose worker loses its CPU")),
                    ofHeart(
                            "moves beside a start that is under way",
                            "58",
                            "Rebalancer",
                            "functions.get(function, FunctionTable.STARTING) +",
                            "",
                            "another start is under way",
                            besideTwin(65)),
                    ofHeart(
                            "keeps surplus bookings",
                            "58",
                            "Rebalancer",
                            "surplusEnded < MAX_SURPLUS_ENDED &&",
                            "false &&",
                            "a surplus booking stays",
                            judged("bookings that begin to compute")),
                    ofHeart(
                            "ends bookings as surplus at a lower load",
                            "58",
                            "CpuGate",
                            "isSaturated(function, worker, SHRINK_LOAD)",
                            "isSaturated(function, worker, START_LOAD)",
                            "it is not surplus",
                            judged("bookings that begin to compute")),
                    ofHeart(
                            "makes no room for a move",
                            "58",
                            "Rebalancer",
                            "core.eviction.evictForFreeCore(function);",
                            "",
                            "stays on a worker",
                            judged("a move to a full worker")));

    static List<Mutant> all() {
        return Stream.of(OF_CONDITIONS, OF_HELD_CALLS, OF_MOVES).flatMap(List::stream).toList();
    }
}
