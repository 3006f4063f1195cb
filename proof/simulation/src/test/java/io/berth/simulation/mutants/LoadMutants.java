package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.besideTwin;
import static io.berth.simulation.mutants.History.judged;
import static io.berth.simulation.mutants.Mutant.ofClient;
import static io.berth.simulation.mutants.Mutant.ofHeart;
import static io.berth.simulation.mutants.Mutant.ofWorker;

import java.util.List;
import java.util.stream.Stream;

/** Mistakes in the reports of load and the choices that use them: rules 55, 56, 59 and 71. */
final class LoadMutants {
    private LoadMutants() {}

    private static final List<Mutant> OF_REPORTS =
            List.of(
                    ofWorker(
                            "reports load below level 3",
                            "55",
                            "PulseSender",
                            "registration.featureLevel >= LOAD_LEVEL;",
                            "true;",
                            "or at feature level 2",
                            judged("a level that is raised")),
                    ofWorker(
                            "reports as often as its host changes",
                            "55",
                            "PulseSender",
                            "(isUnknown || nowNs - sentNs >= MIN_INTERVAL_NS)",
                            "true",
                            "reports its load again",
                            judged("an idle worker beside other programs")),
                    ofWorker(
                            "does not repeat a lost report",
                            "55",
                            "PulseSender",
                            "unconfirmedPulse != 0 || hasChanged()",
                            "hasChanged()",
                            "the load estimates to be correct",
                            judged("a report that is lost")),
                    ofWorker(
                            "sends extra pulses while it is idle",
                            "55",
                            "PulseSender",
                            "hasNews && (isBusy || load.haveBookingsChanged || hasRecovered())",
                            "hasNews",
                            "sends extra pulses",
                            judged("an idle worker beside other programs")),
                    ofWorker(
                            "takes waiting for a CPU for blocking",
                            "55",
                            "FunctionUse",
                            "sampledWaitNs += waitNs;",
                            "",
                            "sandboxes for three cores|no call waits for CPU",
                            judged("more callers than CPUs")),
                    ofWorker(
                            "takes a start that waits for its code for a free one",
                            "55",
                            "LoadTracker",
                            "if (sandbox.hasComputed) {",
                            "if (true) {",
                            "starts at once on one core",
                            judged("starts that wait for their code")),
                    ofWorker(
                            "answers every caller with its load",
                            "56",
                            "ResultStore",
                            "downgrade.to(result.callerVersion,",
                            "downgrade.to(3,",
                            "gets a message of version 3",
                            judged("a client that holds no calls on one core")),
                    ofHeart(
                            "keeps the charge of a call that has ended",
                            "55",
                            "WorkerLoads",
                            "charge(invocation, worker, 0);",
                            "",
                            "the load of",
                            judged("a held function that blocks unmeasured")),
                    ofHeart(
                            "keeps the estimate of a recalled booking",
                            "55",
                            "WorkerLoads",
                            "invocations.get(booking, InvocationTable.LAST_RUN) == 0",
                            "invocations.get(booking, InvocationTable.BOOKING) == InvocationTable.UNHEARD",
                            "the load of",
                            History.besideTwin(72)),
                    ofHeart(
                            "adds a report to its estimate for bookings",
                            "55",
                            "WorkerLoads",
                            "bounded(report.bookedDemand,",
                            "bounded(report.bookedDemand + demand(worker),",
                            "the load of",
                            judged("a booking whose worker loses its CPU")),
                    ofHeart(
                            "keeps old charges after a new share",
                            "55",
                            "WorkerLoads",
                            "recharge(function, share); core",
                            "core",
                            "the load of",
                            judged("a held function that blocks unmeasured")),
                    ofHeart(
                            "believes more available CPU than cores",
                            "55",
                            "WorkerLoads",
                            "bounded(report.availableCpu, cores)",
                            "bounded(report.availableCpu, CpuLoad.MAX_CORES)",
                            "the load of",
                            besideTwin(64)));

    private static final List<Mutant> OF_CHOICES =
            List.of(
                    ofHeart(
                            "grants the newest sandbox whatever its load",
                            "56",
                            "WarmPool",
                            "if (CpuLoad.isFree(slowdownOf(preferred))) {",
                            "if (preferred != NONE) {",
                            "not the least loaded",
                            judged("a booking whose worker loses its CPU")),
                    ofHeart(
                            "leaves the newest sandbox for any lower load",
                            "56",
                            "WarmPool",
                            "CpuLoad.isClearlyLower(slowdown, lowest)",
                            "slowdown <= lowest",
                            "not the most recently used",
                            judged("idle sandboxes on a saturated worker")),
                    ofHeart(
                            "starts where the policy says whatever the load",
                            "56",
                            "WorkerChoice",
                            "if (hasFreeCore(chosen)) { return chosen; }",
                            "if (chosen >= 0) { return chosen; }",
                            "starts on a loaded worker",
                            judged("a slow worker beside a fast one")),
                    ofHeart(
                            "leaves the zone of the policy although it has a free core",
                            "56",
                            "WorkerChoice",
                            "leastLoaded(chosen, 1L << chosenZone)",
                            "chosen",
                            "leaves a zone that has a free core",
                            judged("a loaded worker in each zone")),
                    ofHeart(
                            "stays in the zone of the policy whatever its load",
                            "56",
                            "WorkerChoice",
                            "leastLoaded(near, ALL_ZONES)",
                            "near",
                            "starts on a loaded worker",
                            judged("a loaded worker in each zone")),
                    ofHeart(
                            "ignores the speed of workers",
                            "56",
                            "WorkerLoads",
                            "if (!CpuLoad.isSlow(speed, state.cpu.meanSpeed())) {",
                            "if (speed >= 0) {",
                            "starts on a loaded worker",
                            judged("a slow worker beside a fast one")),
                    ofHeart(
                            "evicts where least is lost whatever the load",
                            "56",
                            "Eviction",
                            "return hasFreeCore; }",
                            "return !hasFreeCore; }",
                            "evicted on a loaded worker",
                            judged("two full workers of which one is loaded")),
                    ofHeart(
                            "takes a function that was never measured for a short one",
                            "56",
                            "Eviction",
                            "return soloNs == 0 ||",
                            "return soloNs != 0 &&",
                            "evicted on a loaded worker",
                            judged("two full workers of which one is loaded")),
                    ofClient(
                            "uses the newest booking whatever its load",
                            "56",
                            "BookingPool",
                            "best = other;",
                            "",
                            "share a core",
                            judged("bursts over bookings on two workers")),
                    ofClient(
                            "does not count the runs that it has sent",
                            "56",
                            "WorkerLoad",
                            "demand += share;",
                            "",
                            "share a core",
                            judged("bursts over bookings on two workers")),
                    ofClient(
                            "asks a worker that reports no load for it",
                            "56",
                            "Placement",
                            "? loadVersion : 1;",
                            "? loadVersion : loadVersion;",
                            "worker-1 gets a message of version 3",
                            judged("a level that is raised")));

    private static final List<Mutant> OF_STARTS =
            List.of(
                    ofHeart(
                            "starts more than the CPUs can take",
                            "59",
                            "state/Candidates",
                            "(available == 0 ||",
                            "(available >= 0 ||",
                            "starts while other starts",
                            judged("a client that holds no calls on one core")),
                    ofHeart(
                            "starts two sandboxes at once for each core",
                            "59",
                            "state/Candidates",
                            "level.has(LevelRule.FEWER_STARTS)",
                            "false",
                            "starts while other starts",
                            judged("starts that wait for their code")),
                    ofHeart(
                            "rejects a call that lacks only a start slot",
                            "59",
                            "RequestHandler",
                            "|| core.starts.choice.lacksOnlyStartSlot(function)",
                            "",
                            "only a start slot is missing",
                            judged("cold functions together")),
                    ofHeart(
                            "starts on a faulty worker beside a healthy one",
                            "59",
                            "StartFailures",
                            "state.cpu.faulty() < state.candidates.size()",
                            "false",
                            "starts on a faulty worker",
                            judged("a faulty worker beside a full one")),
                    ofHeart(
                            "starts on a suspect worker instead of waiting",
                            "59",
                            "WorkerChoice",
                            "|| !awaitsHealthyWorker(function)",
                            "|| true",
                            "starts on a suspect worker",
                            judged("a suspect worker beside a full one")),
                    ofHeart(
                            "evicts on a suspect worker beside a healthy one",
                            "59",
                            "Eviction",
                            "avoidsSuspects ? Scope.HEALTHY : Scope.ALL",
                            "Scope.ALL",
                            "no room is made",
                            judged("a suspect worker beside a full one")));

    private static final List<Mutant> OF_OWN_WORKERS =
            List.of(
                    ofHeart(
                            "grants the newest sandbox although the own worker has one",
                            "71",
                            "WarmPool",
                            "place == Limits.ANY_ZONE ? NONE",
                            "place >= Limits.ANY_ZONE ? NONE",
                            "not on the client's own worker",
                            judged("more callers than the own worker has cores")),
                    ofHeart(
                            "starts where the policy says although the own worker is free",
                            "71",
                            "WorkerChoice",
                            "candidate >= 0 && fits(candidate) ? candidate : NONE",
                            "NONE",
                            "starts away from the own worker",
                            judged("more callers than the own worker has cores")),
                    ofHeart(
                            "keeps computing calls on a busy own worker",
                            "71",
                            "Places",
                            "core.loads.isBrief(function) && isSameHost(own, other)",
                            "other != NONE",
                            "loaded",
                            judged("more callers than the own worker has cores")),
                    ofHeart(
                            "moves a seldom used booking to the own worker",
                            "71",
                            "Rebalancer",
                            "|| runs >= BUSY_RUNS &&",
                            "||",
                            "not a valid move|may not move",
                            judged("a busy booking away from the own worker")),
                    ofHeart(
                            "leaves a busy booking away from the own worker",
                            "71",
                            "Rebalancer",
                            "|| runs >= BUSY_RUNS &&",
                            "|| runs < 0 &&",
                            "stays away from the own worker",
                            judged("a busy booking away from the own worker")));

    static List<Mutant> all() {
        return Stream.of(OF_REPORTS, OF_CHOICES, OF_STARTS, OF_OWN_WORKERS)
                .flatMap(List::stream)
                .toList();
    }
}
