package io.berth.simulation.mutants;

import static io.berth.simulation.mutants.History.routing;
import static io.berth.simulation.mutants.Mutant.ofClient;
import static io.berth.simulation.mutants.Mutant.ofHeart;
import static io.berth.simulation.mutants.Mutant.ofWorker;

import java.util.List;
import java.util.stream.Stream;

/** Mistakes about servers, homes and partitions (rules 72 to 74). */
final class RoutingMutants {
    private static final List<Mutant> OF_SERVERS =
            List.of(
                    ofHeart(
                            "frees a gone worker's seat while its server still works",
                            "72",
                            "Sweeps",
                            "&& !state.seats.isForwarded(sandbox)",
                            "",
                            "keeps its slot for the timeout",
                            routing(3)),
                    ofHeart(
                            "leaves a drained server in service",
                            "72",
                            "Servers",
                            "case DRAIN -> servers.set(server, ServerTable.DRAINED, 1);",
                            "case DRAIN -> {}",
                            "in service unless it is drained",
                            routing(1)),
                    ofHeart(
                            "keeps the seats of a shrunk server",
                            "72",
                            "Servers",
                            "? servers.room(server) < 0",
                            "? false",
                            "free slot of a server|more requests than its|waiting for the seats",
                            routing(42)),
                    ofHeart(
                            "chooses the busiest server",
                            "72",
                            "ServerSlots",
                            "return difference < 0",
                            "return difference > 0",
                            "least busy server",
                            routing(3)),
                    ofHeart(
                            "lets equal servers take no turns",
                            "72",
                            "Servers",
                            "ServerTable.LAST_TOKEN, token);",
                            "ServerTable.LAST_TOKEN, 0);",
                            "equal ones take turns",
                            routing(3)),
                    ofWorker(
                            "frees the slot of a request that has timed out",
                            "72",
                            "SandboxSupervisor",
                            "runtime.interrupt(slot.sandbox.id, slot.index, slot.runningToken);",
                            "if (slot.sandbox.isForwarding) { runtime.stopSandbox(slot.sandbox.id); } else { runtime.interrupt(slot.sandbox.id, slot.index, slot.runningToken); }",
                            "more requests than its",
                            routing(10)));

    private static final List<Mutant> OF_HOMES =
            List.of(
                    ofHeart(
                            "grants any sandbox instead of the home",
                            "73",
                            "QueueScheduler",
                            ": core.homes.take(function, request.homeId, place);",
                            ": core.warm.take(function, place);",
                            "its home or nothing",
                            routing(11)),
                    ofHeart(
                            "queues a request for a full home",
                            "73",
                            "RequestHandler",
                            "if (sandbox == NONE && request.homeId != 0) {",
                            "if (sandbox == NONE && request.homeId == 1) {",
                            "never waits",
                            routing(9)),
                    ofHeart(
                            "grants only the named seat of a server",
                            "73",
                            "HomeRequests",
                            "if (home != NONE && state.seats.isSeat(home)) {",
                            "if (home < NONE) {",
                            "free slot is granted",
                            routing(9)));

    private static final List<Mutant> OF_PARTITIONS =
            List.of(
                    ofHeart(
                            "gives all tenant IDs one partition",
                            "74",
                            "RequestHandler",
                            "core.partitions.of(function, request.tenantIdHigh, request.tenantIdLow);",
                            "core.partitions.of(function, 1, 1);",
                            "serves one tenant ID",
                            routing(1)),
                    ofClient(
                            "runs a call under another tenant ID's booking",
                            "74",
                            "BookingPool",
                            "call.functionId, call.request.attributes().tenantId());",
                            "call.functionId, \"\");",
                            "but runs in a sandbox of",
                            routing(9)),
                    ofHeart(
                            "gives each tenant ID a queue length of its own",
                            "74",
                            "Invocations",
                            "state.partitions.countQueued(function, by);",
                            "",
                            "share their function",
                            routing(10)),
                    ofHeart(
                            "never expires an empty partition",
                            "74",
                            "FunctionService",
                            "core.partitions.expireIfEmpty(function);",
                            "",
                            "empty partition expires",
                            routing(1)),
                    ofHeart(
                            "offers a freed slot to no other tenant ID",
                            "74",
                            "Sandboxes",
                            "core.partitions.admitNext(functions.baseOf(function));",
                            "",
                            "a call waits",
                            routing(1)),
                    ofHeart(
                            "lets a partition keep its former deployment",
                            "74",
                            "Partitions",
                            "core.functionService.follow(partition, parent);",
                            "",
                            "another version|lacks the labels",
                            routing(1)));

    private RoutingMutants() {}

    static List<Mutant> all() {
        return Stream.of(OF_SERVERS, OF_HOMES, OF_PARTITIONS).flatMap(List::stream).toList();
    }
}
