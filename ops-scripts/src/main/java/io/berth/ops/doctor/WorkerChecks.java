package io.berth.ops.doctor;

import io.berth.code.FunctionRuntime;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.isolation.GuestImage;
import io.berth.isolation.IsolationSettings;
import io.berth.isolation.LauncherKind;
import io.berth.isolation.Launchers;
import io.berth.node.network.LinkPort;
import io.berth.ops.install.ServiceUser;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import io.berth.worker.WorkerContext;
import io.berth.worker.WorkerStartException;
import io.berth.worker.lambda.LambdaWorker;
import io.berth.worker.load.HostMemory;
import io.berth.worker.process.ProcessSettings;
import io.berth.worker.runtime.Interpreter;
import io.berth.worker.runtime.Offer;
import io.berth.worker.runtime.RuntimeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/** Tests whether a worker can run functions in processes. */
public final class WorkerChecks {
    private WorkerChecks() {}

    /** Runs the checks for the worker with this settings file. */
    public static List<Finding> of(final Path config) {
        final WorkerContext worker = WorkerContext.load(config);
        return ServiceDoctor.examine(
                config, LambdaWorker.settingsOf(worker).directory(), () -> of(worker), List.of());
    }

    private static List<Finding> of(final WorkerContext worker) {
        final ProcessSettings settings = LambdaWorker.settingsOf(worker);
        final List<Finding> findings = examine(settings);
        if (!settings.runtimes().offers().isEmpty()) {
            findings.add(writable(settings.directory(), Level.FAIL).of("sandbox files"));
        }
        final Path logs = worker.functionLogDir().toAbsolutePath();
        findings.add(writable(logs, Level.WARNING).of("function logs"));
        findings.add(writable(logs.resolve("..").normalize(), Level.WARNING).of("usage file"));
        findings.add(links(worker).of("links"));
        final HostMemory host = HostMemory.ofThisHost();
        findings.add(
                host.shortage(settings.memoryMb())
                        .map(
                                text ->
                                        Finding.warning(
                                                text,
                                                "",
                                                "berth.worker.memory.mb=" + host.offerMb()))
                        .orElse(
                                Finding.ok(
                                        "%s of %s MB"
                                                .formatted(settings.memoryMb(), host.totalMb())))
                        .of("sandbox memory"));
        return findings;
    }

    /** The port for links must be free, or else the running worker must prove that it has it. */
    private static Finding links(final WorkerContext worker) {
        final LinkSettings links = worker.tls().links();
        final LinkPort port =
                new LinkPort(
                        worker.endpoint().host(),
                        worker.endpoint().port() + LinkSettings.PORT_OFFSET);
        final Optional<String> problem = links.isOn() ? port.whyNotFree() : Optional.empty();
        try {
            if (problem.isPresent()) {
                port.requireWorker(
                        worker.settings().name(),
                        ClusterTls.pinned(ClusterTls.fingerprint(worker.tls().readAuthority())));
            }
            return NetworkChecks.links(worker.tls(), port);
        } catch (final IOException | ConfigurationException other) {
            return Finding.fail(
                    problem.orElseThrow()
                            + ", and this worker does not respond there: "
                            + other.getMessage(),
                    "a free port",
                    "berth.worker.endpoint, or stop the process that uses the port");
        }
    }

    private static Finding writable(final Path directory, final Level level) {
        final Path existing = Path.of(DiskChecks.existing(new Host(Path.of("/")), directory));
        return Files.isDirectory(existing) && Files.isWritable(existing)
                ? Finding.ok(directory + " can be written")
                : new Finding(
                        "",
                        level,
                        existing + " is not a writable directory",
                        directory + " can be created and written by the worker's user",
                        "'berth worker repair' as root, or chown");
    }

    /**
     * Checks the installed worker, or else one with default settings. Problems only warn, because
     * the host may need no worker.
     */
    public static List<Finding> ofHost() {
        List<Finding> findings;
        try {
            findings = of(ServiceUser.SETTINGS.resolve("worker.properties"));
        } catch (final WorkerStartException noneForThisUser) {
            findings = ofDefaults();
        }
        return findings.stream().map(Finding::atMostWarning).toList();
    }

    private static List<Finding> ofDefaults() {
        return examine(
                ProcessSettings.read(
                        new ProcessProperties(new Properties(), Map.of(), new Properties()),
                        Path.of("")));
    }

    private static List<Finding> examine(final ProcessSettings settings) {
        final List<Finding> findings = new ArrayList<>(isolation(settings.isolation()));
        if (settings.runtimes().offers().isEmpty()) {
            findings.replaceAll(Finding::atMostWarning);
        }
        for (final FunctionRuntime runtime : RuntimeSettings.INTERPRETED) {
            findings.add(runtime(runtime, settings.runtimes()).of("runtime " + runtime.text()));
        }
        findings.add(images(settings).of("images"));
        return findings;
    }

    private static Finding images(final ProcessSettings settings) {
        if (settings.runtimes().offers().containsKey(FunctionRuntime.IMAGE)) {
            return Finding.ok("offered");
        }
        return Finding.ok(
                GuestImage.canRunWith(settings.isolation().kind())
                        ? "not offered: berth.worker.runtime.image is off"
                        : "not offered: they need busybox-static, and a launcher other than plain");
    }

    private static List<Finding> isolation(final IsolationSettings settings) {
        try {
            return Launchers.examine(settings).stream()
                    .map(
                            part ->
                                    Finding.okOrWarning(
                                                    part.isComplete(),
                                                    part.found(),
                                                    "",
                                                    part.remedy())
                                            .of(part.name()))
                    .toList();
        } catch (final IOException none) {
            return List.of(
                    new Finding(
                            "isolation",
                            Level.FAIL,
                            none.getMessage(),
                            "a launcher that works",
                            settings.kind() == LauncherKind.MICROVM
                                    ? "docs/lambda/operate/micro-vms.md"
                                    : "docs/lambda/operate/isolation.md"));
        }
    }

    /** Runs each interpreter, whereas a starting worker only reads their versions from files. */
    private static Finding runtime(final FunctionRuntime runtime, final RuntimeSettings settings) {
        final Offer offer = settings.offers().get(runtime);
        if (offer == null) {
            return Finding.ok("not offered: such functions go to other workers");
        }
        final Interpreter usual;
        try {
            usual = Interpreter.find(runtime, offer.defaults());
        } catch (final IOException broken) {
            return broken(runtime, broken, Level.FAIL);
        }
        final List<String> others = new ArrayList<>();
        for (final Map.Entry<String, List<Path>> version : offer.versions().entrySet()) {
            try {
                if (!version.getKey().equals(usual.version())) {
                    others.add(Interpreter.find(runtime, version.getValue()).version());
                }
            } catch (final IOException broken) {
                return broken(runtime, broken, Level.WARNING);
            }
        }
        return Finding.ok(
                "%s (%s)".formatted(usual.program(), usual.version())
                        + (others.isEmpty() ? "" : "; also " + String.join(", ", others))
                        + settings.defaultLayers()
                                .find(runtime, usual.version())
                                .map(layer -> "; default layer " + layer)
                                .orElse(""));
    }

    private static Finding broken(
            final FunctionRuntime runtime, final IOException problem, final Level level) {
        return new Finding(
                "",
                level,
                problem.getMessage().replaceAll("\\s+", " "),
                "a program that works, or off",
                "berth.worker.runtime." + runtime.text());
    }
}
