package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.besideTwin;
import static io.berth.simulation.mutants.History.random;
import static io.berth.simulation.mutants.History.scenario;
import static io.berth.simulation.mutants.Mutant.ofHeart;

import java.util.List;

/** Mistakes of the state machine about ids, tokens, slots, time and workers. */
final class SlotMutants {
    private SlotMutants() {}

    private static final List<Mutant> ALL =
            List.of(
                    ofHeart(
                            "gives an id again",
                            "1",
                            "state/RecordTable",
                            "makeLive(index, generation(index) + 1);",
                            "makeLive(index, 1);",
                            "begins twice",
                            scenario("a client that comes back")),
                    ofHeart(
                            "reuses a token",
                            "2",
                            "Invocations",
                            "state.cell.set(ClusterTable.TOKEN_COUNTER, counter);",
                            "if ((counter % 15) != 0) { state.cell.set(ClusterTable.TOKEN_COUNTER, "
                                    + "counter); }",
                            "two different placements have the same token",
                            scenario("payloads that race with the expiry of their placements")),
                    ofHeart(
                            "lets another incarnation in while one is active",
                            "3",
                            "WorkerSessions",
                            "if (current == ACTIVE || current == DRAINING) { reject(",
                            "if (current == NONE) { reject(",
                            "answered with welcome in place of WORKER_ID_IN_USE",
                            random(1, 600).withTwin()),
                    ofHeart(
                            "lets a dead incarnation in again",
                            "25",
                            "WorkerSessions",
                            "if (hello.lastCommandApplied() != 0 || hello.lastEventSent() != 0) { "
                                    + "reject(hello, 0, RejectReason.INCARNATION_DEAD); return; } "
                                    + "if (!state.labels",
                            "if (!state.labels",
                            "answered with welcome in place of INCARNATION_DEAD",
                            scenario("a worker that lives through its grace").withTwin()),
                    ofHeart(
                            "lets cluster time jump",
                            "7",
                            "state/ClusterTime",
                            "step < 0 || step > MAX_STEP_NS ? MAX_STEP_NS : step",
                            "step",
                            "cluster time moves",
                            scenario("a payload under way to a worker that is cut off")),
                    ofHeart(
                            "lets cluster time step back",
                            "7",
                            "state/ClusterTime",
                            "if (timestampNs > last) {",
                            "if (timestampNs != last) {",
                            "cluster time moves",
                            random(1, 500)),
                    ofHeart(
                            "counts the time between two leaders",
                            "7",
                            "PlacementStateMachine",
                            """
                            state.time.firstOfTerm(timestampNs);
                            state.cell.set(ClusterTable.LEADERSHIP_TERM_ID, leadershipTermId);
                            core.deadlines.disarm();
                            """,
                            """
                            state.time.advance(timestampNs);
                            state.cell.set(ClusterTable.LEADERSHIP_TERM_ID, leadershipTermId);
                            core.deadlines.disarm();
                            """,
                            "cluster time moves",
                            scenario("a cancel that overtakes its request")),
                    ofHeart(
                            "arms no timer after the first",
                            "8",
                            "Deadlines",
                            "if (timerId == state.cell.get(ClusterTable.TIMER_ID)) {",
                            "if (timerId == 1) {",
                            "no timer is armed",
                            scenario("a cancel that overtakes its request")),
                    ofHeart(
                            "arms no timer in a new term",
                            "8",
                            "PlacementStateMachine",
                            "core.deadlines.disarm();",
                            "",
                            "no timer is armed",
                            scenario("a cancel that overtakes its request")),
                    ofHeart(
                            "applies events above a gap",
                            "18",
                            "WorkerEventHandler",
                            "if (number != workers.get(worker, WorkerTable.LAST_EVENT_APPLIED) + "
                                    + "1) {",
                            "if (number <= workers.get(worker, WorkerTable.LAST_EVENT_APPLIED)) {",
                            "model: missing .*ack .* unexpected .*ack ",
                            random(7, 800).withTwin()),
                    ofHeart(
                            "applies an event again",
                            "18",
                            "WorkerEventHandler",
                            "if (number != workers.get(worker, WorkerTable.LAST_EVENT_APPLIED) + "
                                    + "1) {",
                            "if (number > workers.get(worker, WorkerTable.LAST_EVENT_APPLIED) + "
                                    + "1) {",
                            "model: missing .*ack .* unexpected .*ack ",
                            random(3, 400).withTwin()),
                    ofHeart(
                            "believes a late Completed",
                            "18",
                            "WorkerEventHandler",
                            "return state.slots.isHeld(slot) && state.slots.token(slot) == token;",
                            "return state.slots.isHeld(slot);",
                            "released without an event of its worker",
                            scenario("an older event under a new number")),
                    ofHeart(
                            "frees a slot when its placement expires",
                            "20",
                            "Invocations",
                            "} else if (table.get(invocation, InvocationTable.REVOKING) == 0) { "
                                    + "revoke(invocation);",
                            "} else if (table.get(invocation, InvocationTable.REVOKING) == 0) { "
                                    + "final int expired = table.get(invocation, "
                                    + "InvocationTable.SANDBOX); "
                                    + "core.sandboxes.releaseSlot(expired); returned(invocation); "
                                    + "core.sandboxes.becomeIdle(expired);",
                            "released without an event of its worker",
                            scenario("a client that comes back")),
                    ofHeart(
                            "revokes nothing when a placement expires",
                            "20",
                            "Invocations",
                            "command(invocation, WorkerCommands.REVOKE);",
                            "",
                            "model: missing .*revoke ",
                            random(2, 300).withTwin()),
                    ofHeart(
                            "forgets a release",
                            "20",
                            "WorkerEventHandler",
                            "core.sandboxes.releaseSlot(slot); if (invocation != NONE) { "
                                    + "core.invocations.finish(invocation, end",
                            "if (end != InvocationState.CANCELLED) { "
                                    + "core.sandboxes.releaseSlot(slot); } else { state.slots.disown(slot); } "
                                    + "if (invocation != NONE) { core.invocations.finish(invocation, end",
                            "ended without an event of its worker",
                            random(1, 1000)),
                    ofHeart(
                            "ends a run by its own clock",
                            "21",
                            "Invocations",
                            "core.shared.retire(table.get(invocation, InvocationTable.SANDBOX));",
                            "final int overdue = table.get(invocation, InvocationTable.SANDBOX); "
                                    + "finish(invocation, InvocationState.TIMED_OUT, "
                                    + "table.get(invocation, InvocationTable.TOKEN)); "
                                    + "state.slots.disown(overdue); core.sandboxes.stop(overdue);",
                            "ended without an event",
                            random(2, 2000)),
                    ofHeart(
                            "sends what was refused to the end of its queue",
                            "23",
                            "Invocations",
                            ".addFirst(function, invocation);",
                            ".addLast(function, invocation);",
                            "not the head of its queue",
                            besideTwin(3)),
                    ofHeart(
                            "drops the grace of a worker",
                            "25",
                            "WorkerSessions",
                            "wakeAt(worker, state.nowNs() + graceNs);",
                            "wakeAt(worker, state.nowNs());",
                            "unexpected .*ended LOST ",
                            scenario("a payload under way to a worker that is cut off").withTwin()),
                    ofHeart(
                            "places on a worker that is silent",
                            "25",
                            "state/PlacementState",
                            "return workers.get(worker, WorkerTable.STATE) == "
                                    + "WorkerState.ACTIVE.value();",
                            "return workers.get(worker, WorkerTable.STATE) != "
                                    + "WorkerState.DEAD.value();",
                            "placed on a worker that is not active",
                            random(7, 1400)),
                    ofHeart(
                            "frees the slots of a worker that is lost",
                            "26",
                            "Sweeps",
                            "if (workers.get(worker, WorkerTable.RELEASE_AT_ONCE) == 1",
                            "if (slot != NONE",
                            "released without an event of its worker",
                            scenario("a payload under way to a worker that is cut off")),
                    ofHeart(
                            "judges what a report could not know of",
                            "27",
                            "WorkerReports",
                            "if (sandboxes.startCommand(sandbox) > workers.get(ofWorker, "
                                    + "WorkerTable.REPORT_LAST_COMMAND)) {",
                            "if (sandboxes.startCommand(sandbox) < 0) {",
                            "forgot a sandbox although",
                            scenario("a start that crosses a report")),
                    ofHeart(
                            "takes memory for free before the sandbox is gone",
                            "28",
                            "Sandboxes",
                            "changeState(sandbox, STOPPING); cancelTimer(sandbox);",
                            "changeState(sandbox, STOPPING); cancelTimer(sandbox); "
                                    + "changeUsedMb(worker, -table.get(sandbox, "
                                    + "SandboxTable.MEMORY_MB)); workers.add(worker, "
                                    + "WorkerTable.STOPPING_MB, -table.get(sandbox, "
                                    + "SandboxTable.MEMORY_MB)); table.set(sandbox, "
                                    + "SandboxTable.MEMORY_MB, 0);",
                            "MB, but has capacity only for",
                            random(2, 1100)),
                    ofHeart(
                            "decides by what is no state",
                            "33",
                            "state/SplitMix64",
                            "(next() >>> 32)",
                            "((next() ^ (long) System.identityHashCode(this) << 32) >>> 32)",
                            "a loaded copy",
                            random(1, 400)),
                    ofHeart(
                            "starts the digest anew with a snapshot",
                            "37",
                            "PlacementStateMachine",
                            "digest.reset(rollingDigest);",
                            "digest.reset(0);",
                            "a loaded copy",
                            random(1, 200)),
                    ofHeart(
                            "iterates a hash map",
                            "35",
                            "BestOfKPolicy",
                            "fleet.nextThatFits(random.nextBelow(candidates), zones)",
                            "fleet.nextThatFits(java.util.stream.IntStream.range(0, "
                                    + "candidates).boxed().collect(java.util.stream.Collectors.toMap(n -> new "
                                    + "Object(), n -> n)).values().iterator().next(), zones)",
                            "a loaded copy",
                            random(1, 400)));

    static List<Mutant> all() {
        return ALL;
    }
}
