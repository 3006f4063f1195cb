package io.berth.ops.command;

import io.berth.client.FunctionInfo;
import io.berth.ops.Output;
import io.berth.schemas.protocol.SandboxKind;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the count of a function's deployments apart from its published versions. Berth 0.1 called
 * the count "version", so JSON and what it printed keep that word, with a note where it misleads.
 */
final class DeploymentCount {
    private static final String VERSION = "version";
    private static final String NOTE = " counts deployments; a published version is NAME:NUMBER";

    private DeploymentCount() {}

    static String wordFor(final FunctionInfo function) {
        return isProcess(function) ? "deployment" : VERSION;
    }

    static Map<String, Object> forPeople(
            final FunctionInfo function, final Map<String, Object> report) {
        final Map<String, Object> shown = new LinkedHashMap<>();
        report.forEach(
                (key, value) -> shown.put(key.equals(VERSION) ? wordFor(function) : key, value));
        return shown;
    }

    static void explain(final FunctionInfo function, final Output output) {
        if (!isProcess(function) && isPublished(function)) {
            output.err().println("berth: 'version " + function.version() + "'" + NOTE);
        }
    }

    static void explainColumn(final List<FunctionInfo> functions, final Output output) {
        if (functions.stream().anyMatch(one -> isProcess(one) || isPublished(one))) {
            output.err().println("berth: VERSION" + NOTE);
        }
    }

    private static boolean isProcess(final FunctionInfo function) {
        return function.settings().kind() == SandboxKind.PROCESS;
    }

    private static boolean isPublished(final FunctionInfo function) {
        return function.settings().name().matches(".+:[0-9]+");
    }
}
