package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.judged;
import static io.berth.simulation.mutants.Mutant.ofHeart;

import java.util.List;

/** Mistakes in what isolates tenants from each other: rule 60. */
final class TenantMutants {
    private TenantMutants() {}

    private static final List<Mutant> OF_SHARES =
            List.of(
                    ofHeart(
                            "evicts a tenant within its share",
                            "60",
                            "Eviction",
                            "sparing = sparesKept ? function : NONE;",
                            "sparing = NONE;",
                            "evicted, though its tenant is within its fair share",
                            judged("a burst beside a steady tenant")),
                    ofHeart(
                            "recalls the booking of a tenant within its share",
                            "60",
                            "Recalls",
                            "&& !(sparesKept && core.shares.isKept(sandbox, function))",
                            "",
                            "a burst recalls a booking",
                            judged("a burst beside a steady tenant that books")),
                    ofHeart(
                            "lets a tenant within its share wait for its turn",
                            "60",
                            "QueueScheduler",
                            "needsTurn = !isPaid && !core.shares.reusesFreely(function);",
                            "needsTurn = !isPaid;",
                            "waits for its turn",
                            judged("a burst beside overlapping calls")),
                    ofHeart(
                            "rejects a cold call of a tenant within its share",
                            "60",
                            "RequestHandler",
                            "core.shares.waitsForRoom(function) ||",
                            "",
                            "its tenant is within its fair share",
                            judged("a cold tenant during a burst")),
                    ofHeart(
                            "keeps the spare sandboxes of an idle tenant",
                            "60",
                            "FairShares",
                            "(isLast ? LAST_KEPT_NS : KEPT_NS)",
                            "LAST_KEPT_NS",
                            "a spare sandbox stays",
                            judged("a burst beside a tenant that has stopped")),
                    ofHeart(
                            "keeps a tenant's sandboxes although another function starves",
                            "60",
                            "FairShares",
                            "return missingMb <= 0 && hasPlace;",
                            "return true;",
                            "a large function starves",
                            judged("a function that needs a whole worker")),
                    ofHeart(
                            "lets a tenant reuse the sandboxes that another gathers",
                            "60",
                            "FairShares",
                            "state.cell.set(CellTable.TURNS_UNTIL_NS, untilNs);",
                            "",
                            "a large function starves",
                            judged("a function that needs a whole worker")));

    static List<Mutant> all() {
        return OF_SHARES;
    }
}
