package io.berth.ops.doctor;

import io.berth.code.FunctionRuntime;
import io.berth.config.ProcessProperties;
import io.berth.isolation.IsolationSettings;
import io.berth.isolation.Launchers;
import io.berth.worker.process.Interpreter;
import io.berth.worker.process.ProcessSettings;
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
        for (final FunctionRuntime runtime :
                List.of(FunctionRuntime.PYTHON, FunctionRuntime.NODE, FunctionRuntime.JAVA)) {
            findings.add(
                    runtime(runtime, settings.programs().get(runtime), worst)
                            .of("runtime " + runtime.text()));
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

    private static Finding runtime(
            final FunctionRuntime runtime, final List<Path> programs, final Level worst) {
        if (programs == null) {
            return Finding.ok("not offered: such functions go to other workers");
        }
        try {
            return Finding.ok(Interpreter.find(runtime, programs).program().toString());
        } catch (final IOException broken) {
            return new Finding(
                    "",
                    worst,
                    broken.getMessage().replaceAll("\\s+", " "),
                    "a program that works, or off",
                    "berth.worker.runtime." + runtime.text());
        }
    }
}
