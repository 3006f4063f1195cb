package io.berth.ops.command;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.node.NodeConfiguration;
import io.berth.node.NodeNeeds;
import io.berth.node.NodeProfile;
import io.berth.node.NodeStartException;
import io.berth.ops.CheckFailed;
import io.berth.ops.UserError;
import io.berth.ops.doctor.Doctor;
import io.berth.ops.doctor.DoctorReport;
import io.berth.ops.doctor.Host;
import io.berth.ops.doctor.Level;
import io.berth.ops.doctor.Wanted;
import io.berth.ops.doctor.WorkerChecks;
import io.berth.ops.output.Choices;
import io.berth.ops.output.Machine;
import io.berth.worker.WorkerContext;
import io.berth.worker.WorkerStartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth doctor}. */
@Command(
        name = "doctor",
        description = {
            "Looks at this host and says what is missing for a node or a worker.",
            "One line a check: ok, warning (a node runs, slower or less evenly than it could) or"
                    + " fail (it does not start, "
                    + "or not as the profile is meant), with what was found, what would be right and how to"
                    + " set it. Reads /proc and "
                    + "/sys, tries the disk of the node's directory for a second, changes nothing. What each"
                    + " setting is for:",
            "docs/low-latency.md. For a worker it starts one sandbox: docs/isolation.md. Exits with 1 when a check failed."
        })
public final class DoctorCommand extends ReportingCommand {
    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description =
                    "Profile of the node: dev or low-latency (default: that of --config, else"
                            + " dev).")
    private String profile;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Properties of the node; its directories, ports and sessions are looked at"
                            + " too. Or those of a worker.")
    private Path config;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Where the node would write its log, without --config (default: this"
                            + " directory).")
    private Path directory;

    @Override
    protected boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected void execute() {
        final DoctorReport report = config != null && isOfWorker() ? ofWorker() : ofHost();
        out.println("machine: " + Machine.describe());
        report.print(out);
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("machine", Machine.describe());
        map.putAll(report.toMap());
        writeJson(map);
        if (!report.holds()) {
            throw new CheckFailed(
                    report.count(Level.FAIL) + " checks failed; the lines above say what to set");
        }
    }

    private DoctorReport ofHost() {
        final DoctorReport report = new Doctor(new Host(Path.of("/"))).examine(wanted());
        return config == null && profile == null ? report.with(WorkerChecks.ofDefaults()) : report;
    }

    /** By the file alone: the environment may have the settings of both. */
    private boolean isOfWorker() {
        try {
            final ProcessProperties file =
                    ProcessProperties.load(config, Map.of(), new Properties());
            return file.text("berth.worker.name") != null
                    || file.text("berth.cluster.ingress") != null;
        } catch (final ConfigurationException ex) {
            throw new UserError("--config: " + ex.getMessage(), ex);
        }
    }

    private DoctorReport ofWorker() {
        Checks.check(
                directory == null && profile == null,
                "--dir and --profile are for a node, and --config is a worker's");
        try {
            return new DoctorReport(null, WorkerChecks.of(WorkerContext.load(config).processes()));
        } catch (final WorkerStartException ex) {
            throw new UserError("--config: " + ex.getMessage(), ex);
        }
    }

    private Wanted wanted() {
        if (config == null) {
            final Path dir = directory == null ? Path.of("") : directory;
            Checks.check(
                    Files.isDirectory(dir.toAbsolutePath()),
                    "--dir: " + dir + " is not a directory");
            final NodeProfile named = profile == null ? NodeProfile.DEV : named(profile);
            return new Wanted(NodeNeeds.of(named, dir.toAbsolutePath().normalize()), false);
        }
        Checks.check(directory == null, "--dir and --config exclude each other");
        try {
            final NodeNeeds needs =
                    NodeNeeds.of(
                            NodeConfiguration.load(
                                    config, line -> out.println(config + ": " + line)));
            return new Wanted(profile == null ? needs : needs.withProfile(named(profile)), true);
        } catch (final NodeStartException ex) {
            throw new UserError("--config: " + ex.getMessage(), ex);
        }
    }

    private static NodeProfile named(final String name) {
        return Choices.find(NodeProfile.class, name)
                .orElseThrow(
                        () -> new UserError("--profile is " + Choices.either(NodeProfile.class)));
    }
}
