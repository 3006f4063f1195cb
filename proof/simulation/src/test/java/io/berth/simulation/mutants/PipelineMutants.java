package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.judged;
import static io.berth.simulation.mutants.Mutant.ofClient;
import static io.berth.simulation.mutants.Mutant.ofWorker;

import java.util.List;

/** Mutants of rule 65. */
final class PipelineMutants {
    private static final List<Mutant> ALL =
            List.of(
                    ofWorker(
                            "keeps a successor behind a slow run",
                            "65",
                            "Successors",
                            "first.ticket == 0 && nowNs - first.dueNs >= 0",
                            "false",
                            "waits behind a slow run",
                            judged("a slow run in a pipeline")),
                    ofWorker(
                            "lets a successor acknowledge its head",
                            "65",
                            "RunAdmission",
                            "number - PayloadLimits.SUCCESSORS",
                            "number",
                            "has not run",
                            judged("a pipeline on broken connections")),
                    ofWorker(
                            "keeps results for one successor only",
                            "65",
                            "RunAdmission",
                            "number - PayloadLimits.SUCCESSORS",
                            "number - 1",
                            "has not run",
                            judged("a deep pipeline on broken connections with runs ahead")),
                    ofWorker(
                            "ends a booking whose next run has begun in the sandbox",
                            "65",
                            "BookingEnds",
                            " && !booking.slot.isFollowed",
                            "",
                            "was the last",
                            judged("a deep pipeline that is recalled with runs ahead")),
                    ofWorker(
                            "sends runs ahead under a booking that is ending",
                            "65",
                            "Successors",
                            "|| slot.booking.state != Booking.State.OPEN",
                            "",
                            "sends more runs ahead",
                            judged("a pipeline whose only booking is recalled with runs ahead")),
                    ofWorker(
                            "sends a run ahead that may begin after the lease",
                            "65",
                            "Successors",
                            "allows(successor.dueNs,",
                            "allows(nowNs,",
                            "without a lease",
                            judged("a pipeline whose lease expires with runs ahead")),
                    ofWorker(
                            "returns a run that waits in the sandbox",
                            "65",
                            "Successors",
                            "first.ticket == 0 && nowNs - first.dueNs >= 0",
                            "first.ticket != 0 || nowNs - first.dueNs >= 0",
                            "in a slot that runs token",
                            judged("a slow run in a pipeline with runs ahead")),
                    ofWorker(
                            "judges a run while earlier ones wait in the sandbox",
                            "65",
                            "RunAdmission",
                            "|| !Successors.waitFor(slot)",
                            "|| true",
                            "runs wait in a sandbox",
                            judged("a deep pipeline with runs ahead")),
                    ofWorker(
                            "keeps a run that the sandbox has left out",
                            "65",
                            "ResultIntake",
                            "successors.takeBack(slot, ticket);",
                            "",
                            "waits behind a slow run",
                            judged("a slow run in a pipeline with runs ahead")),
                    ofWorker(
                            "stops a sandbox whose next run has begun",
                            "65",
                            "SandboxSupervisor",
                            "sandbox.running == 0 && !slot.isFollowed",
                            "sandbox.running == 0",
                            "still running a call",
                            judged("a pipeline whose sandboxes are stopped with runs ahead")),
                    ofClient(
                            "sends more successors than the limit",
                            "65",
                            "Pipelines",
                            "Math.min(share, PayloadLimits.SUCCESSORS)",
                            "share",
                            "outcomes are unknown",
                            judged("a pipeline whose worker dies with runs ahead")),
                    ofClient(
                            "takes back successors that began before their booking ended",
                            "65",
                            "ResponseHandler",
                            "takeBackAfter(slot, lastRun)",
                            "takeBackAfter(slot, 0)",
                            "begins 2 times",
                            judged(
                                    "a pipeline that is recalled while its results are late with runs ahead")),
                    ofClient(
                            "cancels a head that has a successor",
                            "65",
                            "RequestSender",
                            " && !slot.hasSuccessors()",
                            "",
                            "hits another call",
                            judged("cancellations in a pipeline")),
                    ofClient(
                            "pipelines runs to a worker that takes no successors",
                            "65",
                            "Pipelines",
                            "< QUEUES_VERSION",
                            "< 0",
                            "runs with a pipeline and",
                            judged("a pipeline beside a worker that takes no successors")),
                    ofClient(
                            "gives up the successor of a refused run",
                            "65",
                            "Pipelines",
                            "neverBegun.add(",
                            "lost.add(",
                            "has not run",
                            judged("a pipeline that is recalled")),
                    ofClient(
                            "sends the successor of a dead worker again",
                            "65",
                            "Pipelines",
                            "lost.add(",
                            "neverBegun.add(",
                            "outcomes are unknown",
                            judged("a pipeline whose worker dies")));

    private PipelineMutants() {}

    static List<Mutant> all() {
        return ALL;
    }
}
