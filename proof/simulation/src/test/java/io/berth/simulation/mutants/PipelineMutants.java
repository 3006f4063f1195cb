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
                            "keeps a follower behind a slow run",
                            "65",
                            "Followers",
                            "!slot.isRunning() || nowNs - follower.dueNs >= 0",
                            "!slot.isRunning()",
                            "waits behind a slow run",
                            judged("a slow run in a pipeline")),
                    ofWorker(
                            "lets a follower acknowledge its head",
                            "65",
                            "RunAdmission",
                            "isPipelined ? booking.lastRun : run.sequence()",
                            "run.sequence()",
                            "has not run",
                            judged("a pipeline on broken connections")),
                    ofClient(
                            "cancels a head that has a follower",
                            "65",
                            "RequestSender",
                            " && slot.follower == null",
                            "",
                            "hits another call",
                            judged("cancellations in a pipeline")),
                    ofClient(
                            "pipelines runs to a worker of 0.3",
                            "65",
                            "Pipelines",
                            ">= WORKER_VERSION",
                            ">= 0",
                            "reads only up to",
                            judged("a pipeline beside a worker of 0.3")),
                    ofClient(
                            "gives up the follower of a refused run",
                            "65",
                            "Pipelines",
                            "neverBegun.add(",
                            "lost.add(",
                            "has not run",
                            judged("a pipeline that is recalled")),
                    ofClient(
                            "sends the follower of a dead worker again",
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
