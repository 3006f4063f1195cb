package io.berth.ops.apps;

import io.berth.ops.cli.Output;
import io.berth.ops.code.BuildOptions;
import io.berth.packaging.Archive;
import io.berth.templates.Application;
import io.berth.templates.FunctionSpec;
import io.berth.templates.Inputs;
import io.berth.templates.project.Templates;
import io.berth.testing.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A copy of a {@link SampleProject}, whose builds find only the programs that it names. */
final class Checkout {
    private static final String LINK = "-> ";
    private static final List<String> BASICS = List.of("sh", "env", "uname");
    private static final List<String> PREFERRED = List.of("../../node_modules/.bin", "/usr/bin");
    private static final String CALL =
            """
            const file = ['.js', '.mjs', '.cjs'].map(end => process.argv[1] + end).find(require('fs').existsSync);
            import(file).then(code => console.log((code.handler ?? code.default.handler)()));
            """;

    final Path root;

    private final Path scratch;
    private final SampleProject project;
    private final Map<String, String> environment;

    /**
     * What a deployment would upload.
     *
     * @param functions each function's directory, with its code in {@code task} and its layers in
     *     {@code opt}. It is empty if there are problems.
     * @param output all that the user would read.
     */
    record Deployment(
            Application application,
            Map<String, Path> functions,
            List<String> builds,
            List<String> problems,
            String output) {
        /** Returns the content of the files as the functions see them, by {@code api/task/…}. */
        Map<String, String> files() throws IOException {
            final Map<String, String> files = new TreeMap<>();
            for (final Map.Entry<String, Path> one : functions.entrySet()) {
                try (Stream<Path> paths =
                        Files.walk(one.getValue(), FileVisitOption.FOLLOW_LINKS)) {
                    for (final Path file : paths.filter(Files::isRegularFile).toList()) {
                        files.put(
                                one.getKey() + '/' + one.getValue().relativize(file),
                                Files.readString(file, StandardCharsets.ISO_8859_1));
                    }
                }
            }
            return files;
        }
    }

    Checkout(
            final Path scratch,
            final SampleProject project,
            final Map<String, String> files,
            final Map<String, String> variables)
            throws IOException {
        this.scratch = scratch;
        this.project = project;
        root = Files.createDirectories(scratch.resolve("shop/.git")).getParent();
        final Path programs = Files.createDirectory(scratch.resolve("bin"));
        for (final String name :
                Stream.concat(BASICS.stream(), project.programs().stream()).toList()) {
            Files.createSymbolicLink(programs.resolve(name), find(name).toRealPath());
        }
        final Path home = Files.createDirectory(scratch.resolve("home"));
        environment = new HashMap<>(variables);
        environment.put("PATH", programs.toString());
        environment.put("HOME", home.toString());
        environment.put("LANG", "C.UTF-8");
        environment.put("BERTH_BUILD_CACHE", scratch.resolve("cache").toString());
        // For root, Yarn ignores HOME.
        environment.put("YARN_CACHE_FOLDER", home.resolve("yarn").toString());
        for (final Map.Entry<String, String> file : files.entrySet()) {
            write(file.getKey(), file.getValue());
        }
    }

    /** A version manager's shim would not work with this {@code PATH} and {@code HOME}. */
    private static Path find(final String program) {
        return PREFERRED.stream()
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseGet(() -> Path.of(Program.require(program)));
    }

    void write(final String name, final String recorded) throws IOException {
        final Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        if (recorded.startsWith(LINK)) {
            Files.createSymbolicLink(file, Path.of(recorded.substring(LINK.length())));
        } else {
            Files.write(file, SampleProject.bytesOf(recorded));
        }
    }

    /** Does what {@code berth deploy} does before it uploads. */
    Deployment deploy() throws IOException {
        final Application application =
                Templates.read(
                        root.resolve(project.template()),
                        new Inputs("acme", null, null, null, Map.of(), Map.of(), label -> label));
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        final PrintStream stream = new PrintStream(printed, true, StandardCharsets.UTF_8);
        try (CodePacks packs =
                new CodePacks(new BuildOptions(), new Output(stream, stream), environment)) {
            packs.pack(application);
            final Map<String, Path> functions = new TreeMap<>();
            for (final FunctionSpec function : application.functions()) {
                if (packs.problems().isEmpty()) {
                    functions.put(function.name(), unpack(packs.archivesOf(function)));
                }
            }
            Stream.of(application.missing(), packs.builds(), packs.warnings(), packs.problems())
                    .flatMap(List::stream)
                    .forEach(stream::println);
            return new Deployment(
                    application,
                    functions,
                    packs.builds(),
                    packs.problems(),
                    printed.toString(StandardCharsets.UTF_8));
        }
    }

    /** No sample function has more than one layer. */
    private Path unpack(final List<Archive> archives) throws IOException {
        final Path directory = Files.createTempDirectory(scratch, "function");
        for (int i = 0; i < archives.size(); i++) {
            Archive.unpack(
                    archives.get(i).file(), directory.resolve(i == 0 ? "task" : "opt"), any -> {});
        }
        return directory;
    }

    /** Returns what a Node function responds: the versions of the packages that it has loaded. */
    String call(final FunctionSpec function, final Path directory) {
        final String file = function.handler().replaceFirst("\\.\\w+$", "");
        return Program.of("", find("node"), "-e", CALL, directory.resolve("task").resolve(file))
                .variable("NODE_PATH", directory.resolve("opt/nodejs/node_modules"))
                .run()
                .text()
                .strip();
    }
}
