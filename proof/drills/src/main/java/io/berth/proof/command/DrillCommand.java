package io.berth.proof.command;

import io.berth.client.AdminClient;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Failure;
import io.berth.ops.ProofCommand;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ProgressLine;
import io.berth.ops.output.TextTable;
import io.berth.proof.disk.CorruptionDrill;
import io.berth.proof.disk.PowerLossDrill;
import io.berth.proof.drill.ClientDrills;
import io.berth.proof.drill.Drills;
import io.berth.proof.drill.FleetDrill;
import io.berth.proof.events.EventDrills;
import io.berth.proof.harness.BookingOptions;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillReport;
import io.berth.proof.harness.DrillRunner;
import io.berth.proof.harness.DrillSettings;
import io.berth.proof.harness.SyntheticFleet;
import io.berth.proof.outage.OutageDrill;
import io.berth.proof.process.ProcessFunctions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth drill}. */
@Command(
        name = "drill",
        description = {
            "Injects faults into a cluster of real processes, and checks Berth's guarantees.",
            "Each drill starts its own local cluster, injects a fault under load, and cleans up.",
            "See docs/design/failure-modes.md for each fault's effects and how to respond to it.",
            "Exits with 1 if a guarantee is violated. Drills that cannot run here are skipped."
        })
public final class DrillCommand extends ReportingCommand implements ProofCommand {
    private static final int DEFAULT_ROUNDS = 5;

    private static final String ALL = "all";
    private static final String LIST = "list";

    @Parameters(
            arity = "1..*",
            paramLabel = "NAME",
            description = "Drills to run in order; 'all' runs every drill, 'list' lists them.")
    private List<String> names;

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            defaultValue = "default",
            description = "Failover timeouts: default or fast (default: ${DEFAULT-VALUE}).")
    private String profile;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "200",
            description =
                    "Invocations per second during the drill, 10 to 10000 (default:"
                            + " ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "Seed for the drills' random choices (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--sessions",
            paramLabel = "N",
            split = ",",
            description = "Session counts for the drill 'sessions' (default: 1,50,100,250,500).")
    private List<Integer> sessions = ClientDrills.SESSIONS;

    @Option(
            names = "--fleet",
            paramLabel = "N",
            description = "Number of workers of the drill 'fleet', 1 to 1000 (default: 240).")
    private int fleet = FleetDrill.WORKERS;

    @Option(
            names = "--gaps",
            paramLabel = "SECONDS",
            split = ",",
            description =
                    "Times without a quorum in the drill 'fleet', 1 to 240 each (default: 4,15,60).")
    private List<Integer> gaps = FleetDrill.GAPS;

    @Option(
            names = "--outage",
            paramLabel = "SECONDS",
            description = "Time without nodes in the drill 'outage', 10 to 240 (default: 240).")
    private int outage = OutageDrill.SECONDS;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description =
                    "Number of random rounds, 0 to 1000 (default: 5 for 'partition', after its"
                            + " named cases; 50 for 'power-loss'; 200 for 'corruption';"
                            + " 10 for 'events-power-loss').")
    private Integer rounds;

    @Option(
            names = "--measure-only",
            description = "Report missed time limits without failing; for a busy machine.")
    private boolean measuresOnly;

    @Option(
            names = "--keep",
            paramLabel = "DIR",
            description = "Keep the logs and data of each drill under this directory.")
    private Path keep;

    @Option(
            names = "--per-sandbox",
            paramLabel = "N",
            defaultValue = "1",
            description = "Concurrent calls per sandbox, 1 to 64 (default: ${DEFAULT-VALUE}).")
    private int perSandbox;

    @Option(
            names = "--transfers",
            description =
                    "Give every tenth call a 300 kB payload and result, and stream half of those"
                            + " results.")
    private boolean transfers;

    @Option(
            names = "--processes",
            description = "Run each sandbox as a Python process; meant for the worker drills.")
    private boolean processes;

    @Option(
            names = "--links",
            description =
                    "Require TLS and links, as an installed cluster does, and skip the drills that need UDP (default: UDP).")
    private boolean links;

    @Mixin private BookingOptions bookings;

    @Override
    protected void execute() {
        if (names.contains(LIST)) {
            list();
            return;
        }
        Checks.range("--rate", rate, 10, 10_000);
        Checks.range("--fleet", fleet, 1, SyntheticFleet.MAX_WORKERS);
        gaps.forEach(gap -> Checks.range("--gaps", gap, 1, 240));
        Checks.range("--outage", outage, 10, OutageDrill.SECONDS);
        Checks.range("--per-sandbox", perSandbox, 1, AdminClient.MAX_PER_SANDBOX);
        Checks.range("--rounds", roundsOr(0), 0, 1_000);
        Checks.check(
                "default".equals(profile) || "fast".equals(profile),
                "--profile is default or fast");
        Checks.check(
                sessions.stream().allMatch(count -> count >= 1 && count <= 950),
                "--sessions are 1 to 950 each");
        final List<Drill> drills =
                (names.contains(ALL) ? Drills.ALL : names.stream().map(Drills::named).toList())
                        .stream()
                                .map(this::withOptions)
                                .map(drill -> links ? Drills.withLinks(drill) : drill)
                                .toList();
        final List<DrillReport> reports = runAll(drills);
        print(reports);
        writeJson(report(reports));
        final List<String> failed =
                reports.stream()
                        .filter(report -> !report.isSkipped() && !report.passed())
                        .map(DrillReport::name)
                        .toList();
        if (!failed.isEmpty()) {
            throw new Failure("failed: " + String.join(", ", failed));
        }
    }

    private Drill withOptions(final Drill drill) {
        return switch (drill.name()) {
            case "sessions" -> ClientDrills.sessions(sessions);
            case FleetDrill.NAME -> FleetDrill.of(fleet, gaps);
            case OutageDrill.NAME -> OutageDrill.of(OutageDrill.FUNCTIONS, outage);
            case PowerLossDrill.NAME -> PowerLossDrill.of(roundsOr(PowerLossDrill.ROUNDS));
            case CorruptionDrill.NAME -> CorruptionDrill.of(roundsOr(CorruptionDrill.CASES));
            case EventDrills.POWER_LOSS -> EventDrills.powerLoss(roundsOr(EventDrills.ROUNDS));
            default -> drill;
        };
    }

    private int roundsOr(final int fallback) {
        return rounds == null ? fallback : rounds;
    }

    private void list() {
        TextTable.of(Drills.ALL)
                .column("drill", Drill::name)
                .column("fault and guarantee", Drill::summary)
                .print(out);
    }

    private List<DrillReport> runAll(final List<Drill> drills) {
        final ProgressLine progress = output.progress();
        final DrillSettings settings =
                new DrillSettings(
                        profile,
                        rate,
                        seed,
                        3,
                        3,
                        roundsOr(DEFAULT_ROUNDS),
                        keep == null ? null : directory(),
                        !measuresOnly,
                        perSandbox,
                        transfers);
        final List<DrillReport> reports = new ArrayList<>();
        final DrillRunner runner = new DrillRunner(settings, progress::event);
        try (Cleanup cleanup = new Cleanup("berth-end-drill", runner::close)) {
            for (final Drill drill : drills) {
                progress.event(drill.name() + ": " + drill.summary());
                final DrillReport report =
                        runner.run(processes ? ProcessFunctions.inProcesses(drill) : drill);
                reports.add(report);
                progress.event(drill.name() + ": " + verdict(report));
            }
        }
        return reports;
    }

    private Path directory() {
        Checks.check(
                !Files.exists(keep) || Files.isDirectory(keep),
                "--keep " + keep + " is not a directory");
        return keep.toAbsolutePath().normalize();
    }

    private static String verdict(final DrillReport report) {
        if (report.isSkipped()) {
            return "skipped: " + report.skipped();
        }
        return report.passed()
                ? "passed, " + report.checks() + " checks, " + report.seconds() + " s"
                : "FAILED, " + report.violations().size() + " guarantees violated";
    }

    private void print(final List<DrillReport> reports) {
        out.println();
        out.println("machine: " + Machine.describe());
        TextTable.of(reports)
                .column("drill", DrillReport::name)
                .column("result", DrillCommand::verdict)
                .column("measured", DrillReport::measured)
                .print(out);
        for (final DrillReport report : reports) {
            report.violations().forEach(one -> out.println(report.name() + ": " + one));
        }
    }

    private Map<String, Object> report(final List<DrillReport> reports) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("machine", Machine.describe());
        map.put("profile", profile);
        map.put("ratePerSecond", rate);
        map.put("perSandbox", perSandbox);
        map.put("transfers", transfers);
        map.put("processes", processes);
        map.put("links", links);
        map.put("drills", reports.stream().map(DrillReport::toMap).toList());
        return map;
    }
}
