package io.berth.ops.command;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.node.group.NodeNeeds;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeProfile;
import io.berth.node.member.NodeStartException;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.doctor.Doctor;
import io.berth.ops.doctor.DoctorReport;
import io.berth.ops.doctor.Finding;
import io.berth.ops.doctor.Host;
import io.berth.ops.doctor.Level;
import io.berth.ops.doctor.ServiceDoctor;
import io.berth.ops.doctor.Wanted;
import io.berth.ops.doctor.WorkerChecks;
import io.berth.ops.install.EventStoreTools;
import io.berth.ops.output.Choices;
import io.berth.ops.output.Machine;
import io.berth.worker.WorkerStartException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth doctor}. */
@Command(
        name = "doctor",
        description = {
            "Checks that this host is ready to run a node, a worker or an event store member.",
            "Each check prints ok, warning (a node runs, but slower or with more jitter) or fail (a node does not "
                    + "start, or not as its profile intends), with the value found, the recommended value and how to set it. The"
                    + " command reads /proc and /sys, tests the node's disk for a second, and changes nothing. For a worker, it "
                    + "starts one sandbox. Started by root, it checks settings in /etc/berth as the user berth.",
            "Exits with 1 if a check fails. See docs/operate/low-latency.md and docs/lambda/operate/isolation.md for the settings."
        })
public final class DoctorCommand extends ReportingCommand {
    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description =
                    "Profile of the node: dev or low-latency (default: the profile in --config, otherwise dev).")
    private String profile;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "Settings file of a node, a worker or an event store member. A node's or member's directories, ports and sessions are checked too.")
    private Path config;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description =
                    "Without --config: the directory in which the node would write its Raft log (default: the current "
                            + "directory).")
    private Path directory;

    @Override
    protected boolean jsonReplacesText() {
        return true;
    }

    @Override
    protected void execute() {
        final DoctorReport report = examine();
        out.println("machine: " + Machine.describe());
        report.print(out);
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("machine", Machine.describe());
        map.putAll(report.toMap());
        writeJson(map);
        if (!report.holds()) {
            throw new Failure(
                    report.count(Level.FAIL)
                            + " of the checks failed; the lines above say what to set");
        }
    }

    private DoctorReport examine() {
        if (has(EventStoreTools.NODE_KEY)) {
            return ofEventMember();
        }
        return has("berth.worker.name") || has("berth.cluster.ingress") ? ofWorker() : ofHost();
    }

    private DoctorReport ofEventMember() {
        Checks.check(
                directory == null && profile == null,
                "--dir and --profile apply to a node, but --config is an event store member's");
        try {
            final NodeConfiguration member =
                    EventStoreTools.require("the event store member of " + config)
                            .loadMember(config, line -> out.println(config + ": " + line));
            return ofNode(
                    new Wanted(NodeNeeds.of(member), true),
                    () -> Platform.INSTALLED.examineMember(config));
        } catch (final NodeStartException ex) {
            throw new UserError("--config: " + ex.getMessage(), ex);
        }
    }

    private DoctorReport ofHost() {
        final DoctorReport report = ofNode(wanted(), List::of);
        return config == null && profile == null ? report.with(workerChecks().ofHost()) : report;
    }

    private DoctorReport ofNode(final Wanted wanted, final Supplier<List<Finding>> more) {
        final Supplier<List<Finding>> checks =
                () ->
                        new Doctor(new Host(Path.of("/")))
                                .examine(wanted)
                                .with(more.get())
                                .findings();
        return new DoctorReport(
                wanted,
                config == null
                        ? checks.get()
                        : ServiceDoctor.examine(
                                config,
                                wanted.needs().nodeDir().resolve("cluster"),
                                checks,
                                profile == null ? List.of() : List.of("--profile", profile)));
    }

    /** Checks only the file, because the environment may hold both node and worker settings. */
    private boolean has(final String key) {
        try {
            return config != null
                    && ProcessProperties.load(config, Map.of(), new Properties()).text(key) != null;
        } catch (final ConfigurationException ex) {
            throw new UserError("--config: " + ex.getMessage(), ex);
        }
    }

    private DoctorReport ofWorker() {
        Checks.check(
                directory == null && profile == null,
                "--dir and --profile apply to a node, but --config is a worker's");
        try {
            return new DoctorReport(null, workerChecks().of(config));
        } catch (final WorkerStartException ex) {
            throw new UserError("--config: " + ex.getMessage(), ex);
        }
    }

    private static WorkerChecks workerChecks() {
        return new WorkerChecks(Platform.INSTALLED.sandboxChecks());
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
