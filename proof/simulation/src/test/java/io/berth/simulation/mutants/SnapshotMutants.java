package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.random;
import static io.berth.simulation.mutants.Mutant.ofHeart;

import java.util.List;

/** Mistakes in the copy of the state, from which a snapshot is written while entries go on. */
final class SnapshotMutants {
    private static final String CHECK = "written later differs";

    private SnapshotMutants() {}

    static List<Mutant> all() {
        return List.of(
                ofHeart(
                        "snapshots: the live tables are written",
                        "35",
                        "PlacementStateMachine",
                        "snapshotOf(spare.copy(), logPosition)",
                        "snapshotOf(state, logPosition)",
                        CHECK,
                        random(1, 2_000)),
                ofHeart(
                        "snapshots: the copy lacks the deadlines",
                        "35",
                        "state/SpareState",
                        "spare.deadlines.ofKind(kind).copyFrom(original.deadlines.ofKind(kind));",
                        "",
                        CHECK,
                        random(1, 2_000)),
                ofHeart(
                        "snapshots: the copy lacks the policy",
                        "35",
                        "state/SpareState",
                        "spare.policy = original.policy;",
                        "spare.policy = PolicySettings.defaults(2);",
                        CHECK,
                        random(1, 2_000)));
    }
}
