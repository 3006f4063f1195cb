package io.berth.ops.doctor;

import io.berth.code.FunctionRuntime;
import io.berth.config.ProcessProperties;
import io.berth.isolation.IsolationSettings;
import io.berth.isolation.Launchers;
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

/** Tests on this machine, as this user, whether a worker can run functions in processes. */
public final class WorkerChecks {
    private WorkerChecks() {}

    /** Runs the checks for a worker with these settings. */
    public static List<Finding> of(final ProcessSettings settings) {
        return examine(settings, Level.FAIL);
    }

    /** Runs the checks with default settings. Problems only warn, as there may be no worker. */
    public static List<Finding> ofDefaults() {
        return examine(
                ProcessSettings.read(
                        new ProcessProperties(new Properties(), Map.of(), new Properties()),
                        Path.of("")),
                Level.WARNING);
    }

    private static List<Finding> examine(final ProcessSettings settings, final Level worst) {
        final List<Finding> findings = new ArrayList<>(isolation(settings.isolation(), worst));
        for (final FunctionRuntime runtime : RuntimeSettings.INTERPRETED) {
            findings.add(
                    runtime(runtime, settings.runtimes(), worst).of("runtime " + runtime.text()));
        }
        return findings;
    }

    private static List<Finding> isolation(final IsolationSettings settings, final Level worst) {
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
                            worst,
                            none.getMessage(),
                            "a launcher that works",
                            "docs/isolation.md"));
        }
    }

    /** Runs each interpreter, whereas a starting worker only reads their versions from files. */
    private static Finding runtime(
            final FunctionRuntime runtime, final RuntimeSettings settings, final Level worst) {
        final Offer offer = settings.offers().get(runtime);
        if (offer == null) {
            return Finding.ok("not offered: such functions go to other workers");
        }
        final Interpreter usual;
        try {
            usual = Interpreter.find(runtime, offer.defaults());
        } catch (final IOException broken) {
            return broken(runtime, broken, worst);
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
