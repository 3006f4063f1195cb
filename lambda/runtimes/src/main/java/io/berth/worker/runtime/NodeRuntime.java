package io.berth.worker.runtime;

import io.berth.manifest.FunctionRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Node.js, with Berth's bootstrap. */
final class NodeRuntime implements ManagedRuntime {
    private static final String PROBE =
            """
            const major = parseInt(process.versions.node);
            if (major < 18) console.log("Node 18 or newer is needed");
            else console.log("berth: " + major + "\\nberth: " + process.execPath);
            """;

    /** Node itself does not read NODE_ENV, and the bootstrap makes it read NODE_PATH again. */
    private static final Pattern AT_START =
            Pattern.compile("(?!NODE_ENV$|NODE_PATH$)(NODE|UV|ICU)_.*");

    @Override
    public List<String> names() {
        return List.of("node");
    }

    @Override
    public List<Path> discover() {
        final List<Path> found = new ArrayList<>(HostPrograms.matchingOnPath("node-?\\d+"));
        found.addAll(
                HostPrograms.installedIn(
                        "node",
                        HostPrograms.under("NVM_DIR", ".nvm", "versions/node"),
                        HostPrograms.under("ASDF_DATA_DIR", ".asdf", "installs/nodejs")));
        return found;
    }

    @Override
    public String readVersion(final Path realProgram) {
        final String home = realProgram.getParent().toString();
        final String versioned = ".*/v?(\\d+)\\.\\d+\\.\\d+/bin";
        return home.matches(versioned) ? home.replaceFirst(versioned, "$1") : "";
    }

    @Override
    public List<String> sdkModules(final Path program, final String version, final Path layer) {
        final List<Path> projects = new ArrayList<>();
        if (layer != null) {
            projects.addAll(
                    List.of(layer.resolve("nodejs"), layer.resolve("nodejs/node" + version)));
        }
        InstalledRuntimes.homeOf(program)
                .ifPresent(home -> projects.add(home.resolve(InstalledRuntimes.NODE_SDK)));
        final Set<String> modules = new TreeSet<>();
        for (final Path project : projects) {
            HostPrograms.list(project.resolve("node_modules/@aws-sdk"))
                    .forEach(one -> modules.add("@aws-sdk/" + one.getFileName()));
            if (Files.exists(project.resolve("node_modules/aws-sdk"))) {
                modules.add("aws-sdk");
            }
        }
        return List.copyOf(modules);
    }

    @Override
    public Interpreter probe(final Path program) throws IOException {
        final List<String> said =
                HostPrograms.ask(Interpreter.MARK, program.toString(), "-e", PROBE);
        final Path real = Path.of(said.get(1));
        return new Interpreter(
                real, said.get(0), List.of(real, real.getParent().resolveSibling("lib")));
    }

    @Override
    public void writeBootstrap(final Interpreter interpreter, final Path directory)
            throws IOException {
        Bootstraps.copyListed("node", directory);
    }

    @Override
    public List<String> command(final SandboxDraft site, final Interpreter interpreter) {
        final List<String> ofLayer =
                Stream.concat(
                                site.versions(interpreter).stream()
                                        .map(one -> "nodejs/node" + one + "/node_modules"),
                                Stream.of("nodejs/node_modules"))
                        .toList();
        site.searchPath(
                "NODE_PATH",
                List.of(
                        site.inLayers(ofLayer),
                        List.of(site.runtimeRoot + "/node_modules", site.runtimeRoot),
                        List.of(site.taskRoot),
                        site.inDefaultLayer(ofLayer),
                        installedSdk(site, interpreter)));
        Bootstraps.describeFunction(site);
        final List<String> command = new ArrayList<>(List.of(interpreter.program().toString()));
        final String heap = "--max-old-space-size=" + site.heapMb();

        // An argument would override the function's NODE_OPTIONS.
        final String given = site.given("NODE_OPTIONS").replace('_', '-');
        Stream.of("--expose-gc", "--max-http-header-size=81920", heap)
                .filter(option -> !given.contains(option.split("=")[0]))
                .forEach(command::add);
        NodeCache.attach(site, command);
        command.add(site.runtimeRoot + "/bootstrap.cjs");
        return command;
    }

    /** As in Lambda, only functions for Node 16 and older find version 2. */
    private static List<String> installedSdk(
            final SandboxDraft site, final Interpreter interpreter) {
        final String asked = FunctionRuntime.NODE.versionIn(site.manifest.options().runtimeName());
        final boolean isOld = !FunctionRuntime.NODE.nearestSupported(asked).equals(asked);
        final String project = isOld ? InstalledRuntimes.OLD_NODE_SDK : InstalledRuntimes.NODE_SDK;
        return InstalledRuntimes.homeOf(interpreter.program()).stream()
                .map(home -> home.resolve(project).resolve("node_modules").toString())
                .toList();
    }

    @Override
    public SpareCommand spare(
            final SandboxDraft site, final Interpreter interpreter, final List<String> command) {
        return new SpareCommand(command, Map.of());
    }

    @Override
    public boolean readsAtStart(final String variable) {
        return AT_START.matcher(variable).matches();
    }
}
