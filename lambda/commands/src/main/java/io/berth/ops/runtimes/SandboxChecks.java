package io.berth.ops.runtimes;

import io.berth.config.ProcessProperties;
import io.berth.isolation.GuestImage;
import io.berth.isolation.IsolationSettings;
import io.berth.isolation.LauncherKind;
import io.berth.isolation.Launchers;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.doctor.Finding;
import io.berth.ops.doctor.Level;
import io.berth.ops.doctor.WorkerChecks;
import io.berth.worker.WorkerContext;
import io.berth.worker.lambda.LambdaWorker;
import io.berth.worker.process.ProcessSettings;
import io.berth.worker.runtime.Interpreter;
import io.berth.worker.runtime.Offer;
import io.berth.worker.runtime.RuntimeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** Tests whether a worker can run functions in processes. */
public final class SandboxChecks implements WorkerChecks.Sandboxes {
    @Override
    public List<Finding> of(final WorkerContext worker) {
        final ProcessSettings settings = LambdaWorker.settingsOf(worker);
        final List<Finding> findings = examine(settings);
        if (!settings.runtimes().offers().isEmpty()) {
            findings.add(
                    WorkerChecks.writable(settings.directory(), Level.FAIL).of("sandbox files"));
        }
        return findings;
    }

    @Override
    public Path directoryOf(final WorkerContext worker) {
        return LambdaWorker.settingsOf(worker).directory();
    }

    @Override
    public List<Finding> ofDefaults() {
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
