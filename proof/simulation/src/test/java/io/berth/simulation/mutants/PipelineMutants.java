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
                            "!slot.isRunning() || nowNs - successor.dueNs >= 0",
                            "!slot.isRunning()",
                            "waits behind a slow run",
                            judged("a slow run in a pipeline")),
                    ofWorker(
                            "lets a successor acknowledge its head",
                            "65",
                            "RunAdmission",
                            "isPipelined ? booking.lastRun : run.sequence()",
                            "run.sequence()",
                            "has not run",
                            judged("a pipeline on broken connections")),
                    ofClient(
                            "cancels a head that has a successor",
                            "65",
                            "RequestSender",
                            " && slot.successor == null",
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
