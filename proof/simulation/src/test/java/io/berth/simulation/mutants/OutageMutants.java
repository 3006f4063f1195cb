package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.judged;
import static io.berth.simulation.mutants.Mutant.ofClient;
import static io.berth.simulation.mutants.Mutant.ofHeart;
import static io.berth.simulation.mutants.Mutant.ofWorker;

import java.util.List;

/** Mutants of rules 66 to 68. */
final class OutageMutants {
    private static final List<Mutant> ALL =
            List.of(
                    ofHeart(
                            "frees a standing slot like any other",
                            "67",
                            "Sandboxes",
                            "!state.slots.isStanding(slot) || state.nowNs() >= strandedUntilNs",
                            "true",
                            "does not hold its slot",
                            judged("a worker and a client cut off")),
                    ofHeart(
                            "lets a retry overlook a dead worker",
                            "67",
                            "view/ClusterDirectory",
                            "if (isStranded(function))",
                            "if (false)",
                            "overlooks the dead worker",
                            judged("a worker and a client cut off")),
                    ofHeart(
                            "forgets the leases of an earlier policy",
                            "67",
                            "OutagePolicy",
                            "EARLIER_LEASES_UNTIL_NS, leasedUntilNs(state.nowNs())",
                            "EARLIER_LEASES_UNTIL_NS, 0",
                            "does not hold its slot",
                            judged("an outage policy that is lowered")),
                    ofHeart(
                            "resumes with whole limits after a restore",
                            "67",
                            "OutagePolicy",
                            "cell.set(ClusterTable.HALVED, 1);",
                            "",
                            "not allowed for",
                            judged("a restore that hides a standing booking")),
                    ofHeart(
                            "lets a whole limit stand",
                            "66",
                            "ConcurrencyLimits",
                            "limitOf(function) / 2",
                            "limitOf(function)",
                            "standing half",
                            judged("a worker and a client cut off")),
                    ofHeart(
                            "buries a silent fleet",
                            "68",
                            "MassSilence",
                            "untilNs() > state.nowNs()",
                            "false",
                            "silent fleet",
                            judged("all workers silent")),
                    ofWorker(
                            "serves beyond the outage policy",
                            "67",
                            "Lease",
                            "nowNs - outageSendNs < outageNs",
                            "true",
                            "beyond the policy",
                            judged("all nodes away")),
                    ofClient(
                            "waits for a leader beyond the begin timeout",
                            "13",
                            "CallQueue",
                            "pollBegin(nowNs, slot);",
                            "",
                            "outlasts its begin timeout",
                            judged("a begin timeout without a leader")));

    private OutageMutants() {}

    static List<Mutant> all() {
        return ALL;
    }
}
