package io.berth.proof.drill;

import io.berth.errors.UserError;
import io.berth.ops.local.Signal;
import io.berth.proof.disk.CorruptionDrill;
import io.berth.proof.disk.PowerLossDrill;
import io.berth.proof.events.EventDrills;
import io.berth.proof.harness.Drill;
import io.berth.proof.outage.OutageDrill;
import io.berth.proof.overload.NeighbourDrills;
import io.berth.proof.overload.OverloadDrill;
import io.berth.proof.partition.PartitionDrill;
import io.berth.proof.partition.StrandedWorkerDrill;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The catalogue of all drills. */
public final class Drills {
    private static final Duration TEN_S = Duration.ofSeconds(10);
    private static final Duration HALF_MINUTE = Duration.ofSeconds(30);

    /** All drills, in the order in which {@code berth drill all} runs them. */
    public static final List<Drill> ALL =
            List.of(
                    NodeDrills.leaderLoss(Signal.KILL),
                    NodeDrills.leaderLoss(Signal.TERM),
                    NodeDrills.leaderStall(Duration.ofSeconds(5), true),
                    NodeDrills.leaderStall(Duration.ofSeconds(20), false),
                    NodeDrills.rollingRestart(),
                    NodeDrills.follower(Signal.KILL, TEN_S, TEN_S),
                    NodeDrills.follower(Signal.STOP, HALF_MINUTE, HALF_MINUTE),
                    NodeDrills.majorityLoss(true, Duration.ofSeconds(8)),
                    NodeDrills.majorityLoss(false, Duration.ofSeconds(8)),
                    NodeDrills.blackout(false),
                    NodeDrills.blackout(true),
                    OutageDrill.of(OutageDrill.FUNCTIONS, OutageDrill.SECONDS),
                    OutageDrill.singleNodeRestart(OutageDrill.FUNCTIONS),
                    WorkerDrills.loss(Duration.ofSeconds(5)),
                    WorkerDrills.stallWithinGrace(Duration.ofSeconds(2), Duration.ofSeconds(4)),
                    WorkerDrills.stallPastGrace(Duration.ofSeconds(8)),
                    WorkerDrills.zoneLoss(),
                    ClientDrills.kill(TEN_S, TEN_S),
                    ClientDrills.sessions(ClientDrills.SESSIONS),
                    FleetDrill.of(FleetDrill.WORKERS, FleetDrill.GAPS),
                    RestoreDrill.of(true),
                    PowerLossDrill.of(PowerLossDrill.ROUNDS),
                    CorruptionDrill.of(CorruptionDrill.CASES),
                    EventDrills.kills(),
                    EventDrills.powerLoss(EventDrills.ROUNDS),
                    PartitionDrill.of(List.of()),
                    StrandedWorkerDrill.of(HALF_MINUTE),
                    SkipEntryDrill.drill(),
                    LossDrill.of(LossDrill.FULL, TEN_S),
                    OverloadDrill.ofBalancer(Duration.ofSeconds(60)),
                    OverloadDrill.ofSlots(TEN_S, Duration.ofSeconds(60)),
                    NeighbourDrills.deafClient(TEN_S, HALF_MINUTE),
                    NeighbourDrills.slowWorker(TEN_S, HALF_MINUTE),
                    NeighbourDrills.flood(TEN_S, HALF_MINUTE),
                    NeighbourDrills.disturbed(TEN_S, Duration.ofSeconds(20)));

    private static final String CASES = "partition:";

    /** Why a drill cannot run with links, by its name. */
    private static final Map<String, String> ONLY_UDP =
            Map.of(
                    "loss",
                    "it drops datagrams in Aeron's UDP endpoints",
                    "sessions",
                    "its sessions share a media driver",
                    "deaf-client",
                    "its deaf client has a bare media driver");

    private Drills() {}

    /** Returns a variant of the drill whose cluster requires TLS and links. */
    public static Drill withLinks(final Drill drill) {
        return new Drill(
                drill.name(),
                drill.summary(),
                () ->
                        Optional.ofNullable(ONLY_UDP.get(drill.name()))
                                .map(why -> why + ", so it needs UDP: omit --links")
                                .or(drill.obstacle()),
                ctx -> {
                    ctx.links(true);
                    drill.body().accept(ctx);
                });
    }

    /**
     * Returns the named drill. {@code partition:leader-deaf,flapping} selects partition cases.
     *
     * @throws UserError if there is no such drill.
     */
    public static Drill named(final String name) {
        if (name.startsWith(CASES)) {
            return PartitionDrill.of(List.of(name.substring(CASES.length()).split(",")));
        }
        return ALL.stream()
                .filter(drill -> drill.name().equals(name))
                .findFirst()
                .orElseThrow(
                        () ->
                                new UserError(
                                        "no drill '%s'; there are %s"
                                                .formatted(
                                                        name,
                                                        ALL.stream()
                                                                .map(Drill::name)
                                                                .collect(
                                                                        Collectors.joining(
                                                                                ", ")))));
    }
}
