package io.berth.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Installs a tool from npm's registry, without the project's other development dependencies. */
final class NpmPackages {
    private NpmPackages() {}

    /** Returns the directory of the installed package. */
    static Path install(final BuildWorkspace workspace, final String name, final String version)
            throws IOException {
        final String step = "tool-" + name;
        workspace.once(
                step,
                version,
                () -> {
                    final Path directory = workspace.emptied(step);
                    Files.writeString(directory.resolve(NodeProject.MANIFEST), "{}");
                    workspace.run(
                            directory,
                            variables(workspace.tools),
                            List.of(
                                    workspace.tools.require("npm", "install Node.js"),
                                    "install",
                                    "--prefer-offline",
                                    "--no-audit",
                                    "--no-fund",
                                    name + '@' + version));
                });
        return workspace.own(step).resolve(NodeProject.MODULES).resolve(name);
    }

    /** Without a network, npm's default retries would take more than a minute. */
    static Map<String, String> variables(final Tools tools) {
        final Map<String, String> variables =
                new HashMap<>(
                        Map.of(
                                "npm_config_fetch_retry_mintimeout", "500",
                                "npm_config_fetch_retry_maxtimeout", "2000",
                                "npm_config_update_notifier", "false"));
        variables.keySet().removeAll(tools.environment().keySet());
        return variables;
    }
}
