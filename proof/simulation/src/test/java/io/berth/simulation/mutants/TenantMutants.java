package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.judged;
import static io.berth.simulation.mutants.History.scenario;
import static io.berth.simulation.mutants.Mutant.ofHeart;

import java.util.List;
import java.util.stream.Stream;

/** Mistakes in what isolates tenants from each other: rules 60 and 61. */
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
                            "state.cell.set(ClusterTable.TURNS_UNTIL_NS, untilNs);",
                            "",
                            "a large function starves",
                            judged("a function that needs a whole worker")));

    private static final List<Mutant> OF_QUOTAS =
            List.of(
                    ofHeart(
                            "starts beyond the memory quota",
                            "61",
                            "ColdStarts",
                            "core.quotas.allow(function, missing - expected)",
                            "missing - expected",
                            "above its quota",
                            scenario("a burst at a memory quota")),
                    ofHeart(
                            "counts stopping sandboxes out of the memory quota",
                            "61",
                            "MemoryQuotas",
                            "final long allowed = Math.max(0, leftMb / memoryMb(function));",
                            "final long allowed = Math.max(0, leftAfterStopsMb(function) / memoryMb(function));",
                            "above its quota",
                            scenario("a burst at a memory quota")),
                    ofHeart(
                            "lets idle sandboxes fill the memory quota",
                            "61",
                            "MemoryQuotas",
                            "if (reachable > allowed) {",
                            "if (reachable < 0) {",
                            "idle sandboxes keep a call",
                            scenario("a burst at a memory quota")),
                    ofHeart(
                            "keeps idle sandboxes above a lowered memory quota",
                            "61",
                            "QueueScheduler",
                            "core.quotas.trim(function);",
                            "",
                            "stay above a lowered quota",
                            scenario("a burst at a memory quota")),
                    ofHeart(
                            "recalls no booking at the memory quota",
                            "61",
                            "Recalls",
                            "booking = find(RejectReason.TENANT_MEMORY);",
                            "",
                            "a booking keeps a call",
                            scenario("a booking that fills a memory quota")));

    static List<Mutant> all() {
        return Stream.concat(OF_SHARES.stream(), OF_QUOTAS.stream()).toList();
    }
}
