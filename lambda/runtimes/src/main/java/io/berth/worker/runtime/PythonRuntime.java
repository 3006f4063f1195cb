package io.berth.worker.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Python, with Berth's bootstrap. */
final class PythonRuntime implements ManagedRuntime {
    private static final String VERSIONED = "python3\\.\\d+";
    private static final String PROBE =
            """
            import os, sys
            if sys.version_info < (3, 8): sys.exit("Python 3.8 or newer is needed")
            # A link may lie where no sandbox looks. That of a virtual environment has to stay.
            program = os.path.realpath(sys.executable) if sys.prefix == sys.base_prefix else sys.executable
            version = "%d.%d" % sys.version_info[:2]
            for line in version, program, sys.prefix, sys.base_prefix, os.path.realpath(sys.base_prefix): print("berth: " + line)
            """;

    /** Only these parts of a prefix are exposed, as it may be a user's home directory. */
    private static final List<String> OF_PREFIX =
            List.of("bin", "lib", "lib64", "ssl", "share/zoneinfo", "pyvenv.cfg");

    /** The last two are for the .pth files of packages that hosts often have. */
    private static final Pattern AT_START =
            Pattern.compile(
                    "_?PYTHON.*|__PYVENV_LAUNCHER__|SETUPTOOLS_USE_DISTUTILS|COVERAGE_PROCESS_.*");

    @Override
    public List<String> names() {
        return List.of("python3", "python");
    }

    @Override
    public List<Path> discover() {
        final List<Path> found = new ArrayList<>(HostPrograms.matchingOnPath(VERSIONED));
        found.addAll(
                HostPrograms.installedIn(
                        "python3",
                        HostPrograms.under("PYENV_ROOT", ".pyenv", "versions"),
                        HostPrograms.under("ASDF_DATA_DIR", ".asdf", "installs/python")));
        return found;
    }

    @Override
    public String readVersion(final Path realProgram) {
        final String name = realProgram.getFileName().toString();
        return name.matches(VERSIONED + "m?") ? name : "";
    }

    @Override
    public List<String> sdkModules(final Path program, final String version, final Path layer) {
        final String site = "python" + version + "/site-packages";
        final List<Path> places = new ArrayList<>();
        if (layer != null) {
            places.addAll(List.of(layer.resolve("python"), layer.resolve("python/lib/" + site)));
        }
        // The program may be a link from a virtual environment, or from /bin to /usr/bin.
        for (final Path one : List.of(program, HostPrograms.real(program))) {
            for (final String lib : List.of("lib", "lib64", "local/lib", "local/lib64")) {
                Stream.of(site, "python" + version + "/dist-packages", "python3/dist-packages")
                        .map(one.getParent().resolveSibling(lib)::resolve)
                        .forEach(places::add);
            }
        }
        return places.stream().anyMatch(place -> Files.exists(place.resolve("boto3")))
                ? List.of("boto3")
                : List.of();
    }

    @Override
    public Interpreter probe(final Path program) throws IOException {
        final List<String> said =
                HostPrograms.ask(Interpreter.MARK, program.toString(), "-I", "-c", PROBE);
        return new Interpreter(
                Path.of(said.get(1)),
                said.get(0),
                said.stream()
                        .skip(2)
                        .flatMap(prefix -> OF_PREFIX.stream().map(part -> Path.of(prefix, part)))
                        .toList());
    }

    @Override
    public void writeBootstrap(final Interpreter interpreter, final Path directory)
            throws IOException {
        Bootstraps.copyListed("python", directory);
        // A sandbox can't cache bytecode, which would cost milliseconds per start.
        HostPrograms.run(
                interpreter.program().toString(),
                "-I",
                "-m",
                "compileall",
                "-q",
                directory.toString());
    }

    @Override
    public List<String> command(final SandboxDraft site, final Interpreter interpreter) {
        final List<String> ofLayer =
                Stream.concat(
                                site.versions(interpreter).stream()
                                        .map(one -> "python/lib/python" + one + "/site-packages"),
                                Stream.of("python"))
                        .toList();
        site.searchPath(
                "_BERTH_PATHS", List.of(site.inLayers(ofLayer), site.inDefaultLayer(ofLayer)));
        Bootstraps.describeFunction(site);
        return List.of(interpreter.program().toString(), "-Bs", site.runtimeRoot + "/bootstrap.py");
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
