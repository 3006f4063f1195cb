package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.besideTwin;
import static io.berth.simulation.mutants.History.scenario;
import static io.berth.simulation.mutants.Mutant.ofHeart;
import static io.berth.simulation.mutants.Mutant.ofWorker;

import java.util.List;

/** Mistakes about sandboxes with several slots. */
final class SharingMutants {
    private static final History BESIDE = scenario("a run past its time limit beside another");

    private static final List<Mutant> ALL =
            List.of(
                    ofHeart(
                            "shared: grants one slot too many",
                            "52",
                            "SharedSandboxes",
                            "held >= functions.perSandbox(function)",
                            "held > functions.perSandbox(function)",
                            "not warm",
                            besideTwin(32)),
                    ofHeart(
                            "shared: fills the emptiest first",
                            "52",
                            "SharedSandboxes",
                            "slots.held(other) > held",
                            "slots.held(other) < held",
                            "not the fullest",
                            besideTwin(58)),
                    ofHeart(
                            "shared: starts a sandbox for each call",
                            "52",
                            "ColdStarts",
                            "(calls + each - 1) / each",
                            "calls",
                            "more starts in flight",
                            besideTwin(32)),
                    ofHeart(
                            "shared: starts one on a released worker",
                            "52",
                            "SharedSandboxes",
                            "WorkerTable.TAKES_BOOKINGS) == 1",
                            "WorkerTable.TAKES_BOOKINGS) >= 0",
                            "does not fit",
                            besideTwin(32)),
                    ofHeart(
                            "shared: tells every caller the first slot",
                            "29",
                            "ResponseCache",
                            "invocations.get(invocation, InvocationTable.SANDBOX_SLOT)",
                            "0",
                            "double grants",
                            BESIDE),
                    ofHeart(
                            "shared: stops the calls beside one that is given up",
                            "53",
                            "SharedSandboxes",
                            "slots.held(sandbox) == 0",
                            "slots.held(sandbox) >= 0",
                            "cut short",
                            BESIDE),
                    ofHeart(
                            "shared: places in one that retires",
                            "53",
                            "SharedSandboxes",
                            "core.sandboxes.park(sandbox); core.provisioned",
                            "core.provisioned",
                            "not warm",
                            BESIDE.withTwin()),
                    ofHeart(
                            "shared: keeps the bookings of one that retires",
                            "54",
                            "SharedSandboxes",
                            "core.recalls.endOn(sandbox);",
                            "",
                            "model: missing .*revoke",
                            besideTwin(40)),
                    ofWorker(
                            "shared: answers only when the run has ended",
                            "53",
                            "SandboxSupervisor",
                            "answerEarly(nowNs, slot, told, body); deadlines.clear",
                            "deadlines.clear",
                            "answered late",
                            BESIDE),
                    ofWorker(
                            "shared: frees the slot with the answer",
                            "53",
                            "SandboxSupervisor",
                            "WorkerEventKind.RETIRING",
                            "WorkerEventKind.TIMED_OUT",
                            "whose slot was released",
                            BESIDE),
                    ofWorker(
                            "shared: calls a run stuck that waits for others",
                            "53",
                            "SandboxSupervisor",
                            "sandbox.hasWantedRun()",
                            "sandbox.running < 0",
                            "or lost",
                            BESIDE),
                    ofWorker(
                            "shared: goes on after a run was given up",
                            "53",
                            "SandboxSupervisor",
                            "if (!slot.sandbox.spent && !slot.sandbox.isForwarding) {",
                            "if (slot.sandbox.spent) {",
                            "that has retired",
                            BESIDE));

    private SharingMutants() {}

    static List<Mutant> all() {
        return ALL;
    }
}
