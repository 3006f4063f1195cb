package io.berth.ops.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.BadCode;
import io.berth.ops.cli.Output;
import io.berth.ops.code.BuildOptions;
import io.berth.ops.code.ChangeWatch;
import io.berth.packaging.Archive;
import io.berth.templates.Application;
import io.berth.templates.FunctionSpec;
import io.berth.templates.Inputs;
import io.berth.templates.project.Templates;
import io.berth.testing.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** A template names one command that makes the code of all its functions. */
class BuildStepTest {
    private static final String SAM =
            """
            Metadata: {Berth: {BuildCommand: sh build.sh}}
            Globals: {Function: {Runtime: nodejs22.x, Handler: app.handler}}
            Resources:
              A: {Type: AWS::Serverless::Function, Properties: {CodeUri: dist/a}}
              B: {Type: AWS::Serverless::Function, Properties: {CodeUri: dist/b}}
            """;

    @TempDir Path scratch;
    private final List<String> report = new ArrayList<>();
    private String stage = "";

    @BeforeEach
    void create() throws IOException {
        Files.createDirectories(scratch.resolve("my shop/.git"));
        write("template.yaml", SAM);
        write(".gitignore", "dist/\n");
        write(
                "build.sh",
                "echo run >>'%s/runs'; mkdir -p dist; cp -r src/* dist".formatted(scratch));
        write("src/a/app.js", "a1");
        write("src/b/app.js", "b1");
    }

    private void write(final String name, final String text) throws IOException {
        final Path file = scratch.resolve("my shop").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private Application read() {
        return Templates.read(
                Templates.find(scratch.resolve("my shop")),
                new Inputs("acme", null, null, null, Map.of(), Map.of(), label -> label));
    }

    private CodePacks packs(final String... arguments) {
        return new CodePacks(
                CommandLine.populateCommand(new BuildOptions(), arguments),
                new Output(System.out, System.err),
                Map.of(
                        "STAGE",
                        stage,
                        "PATH",
                        scratch.resolve("bin") + ":" + System.getenv("PATH"),
                        "BERTH_BUILD_CACHE",
                        scratch.resolve("cache").toString()));
    }

    /** Returns the files of each function. */
    private String deploy(final String... arguments) throws IOException {
        final Application application = read();
        final List<Map<String, String>> all = new ArrayList<>();
        try (CodePacks packs = packs(arguments)) {
            packs.pack(application);
            for (final FunctionSpec function : application.functions()) {
                final Map<String, String> files = new TreeMap<>();
                for (final Archive archive : packs.archivesOf(function)) {
                    archive.read(
                            name -> true,
                            (name, content) ->
                                    files.put(name, new String(content, StandardCharsets.UTF_8)));
                }
                all.add(files);
            }
            report.clear();
            List.of(packs.builds(), packs.warnings(), packs.problems()).forEach(report::addAll);
        }
        return all.toString();
    }

    private int runs() throws IOException {
        final Path file = scratch.resolve("runs");
        return Files.exists(file) ? Files.readAllLines(file).size() : 0;
    }

    @Test
    void shouldRunOnceOnACopyAndAgainOnlyAfterAChange() throws IOException {
        write("dist/a/leftover.js", "");
        assertEquals("[{app.js=a1}, {app.js=b1}]", deploy());
        assertEquals(List.of(scratch + "/my shop with 'sh build.sh': built"), report);
        assertFalse(Files.exists(scratch.resolve("my shop/dist/b")));

        assertEquals("[{app.js=a1}, {app.js=b1}]", deploy());
        assertEquals(List.of(scratch + "/my shop with 'sh build.sh': unchanged"), report);
        assertEquals(1, runs());

        write("src/b/more.js", "more");
        assertEquals("[{app.js=a1}, {app.js=b1, more.js=more}]", deploy());
        Files.delete(scratch.resolve("my shop/src/b/more.js"));
        assertEquals("[{app.js=a1}, {app.js=b1}]", deploy());
        deploy("--rebuild");
        assertEquals(4, runs());
    }

    @Test
    void shouldLeaveOutAnIgnoredSecretThatTheStepHasCopiedWithTheCode() throws IOException {
        write(".gitignore", ".env\ndist/");
        write("src/a/.env", "secret");
        assertEquals("[{app.js=a1}, {app.js=b1}]", deploy());
    }

    @Test
    void shouldRunAgainWithOtherVariables() throws IOException {
        write("build.sh", "mkdir dist; cp -r src/* dist; printf $STAGE > dist/a/app.js");
        for (final String name : List.of("staging", "production")) {
            stage = name;
            assertEquals("[{app.js=" + name + "}, {app.js=b1}]", deploy());
        }
    }

    @Test
    void shouldNotRunForADryRunOrWithoutBuilds() throws IOException {
        try (CodePacks packs = packs()) {
            packs.inspect(read());
            assertTrue(packs.builds().get(0).endsWith("will be built"));
            assertEquals(List.of(), packs.problems());
        }
        write("dist/a/app.js", "own");
        write("dist/b/app.js", "own");

        assertEquals("[{app.js=own}, {app.js=own}]", deploy("--no-build"));
        assertTrue(report.get(0).startsWith("'sh build.sh' has not run"), report::toString);
        assertEquals(0, runs());
    }

    @Test
    void shouldDeployNoEarlierResultAfterAFailure() throws IOException {
        deploy();
        write("build.sh", "echo error: no compiler; exit 3");
        assertEquals("[{}, {}]", deploy());
        assertTrue(
                report.get(1)
                        .contains("the build step: sh failed with exit code 3: error: no compiler"),
                report::toString);

        write("build.sh", "true");
        assertEquals("[{}, {}]", deploy());
        assertTrue(
                report.get(1).contains(": " + scratch + "/my shop/dist/a does not exist"),
                report::toString);
        assertTrue(report.get(1).endsWith("let the BuildCommand make it"), report::toString);
    }

    @Test
    void shouldFailAtAnyLineOfTheCommand() throws IOException {
        write("template.yaml", SAM.replace("sh build.sh", "\"false\\nsh build.sh\""));

        assertEquals("[{}, {}]", deploy());
        assertTrue(report.get(0).contains("'false; sh build.sh'"), report::toString);
        assertEquals(0, runs());
    }

    @Test
    void shouldNameTheRemedyForAFileOutsideTheDirectory() throws IOException {
        write("../shared.txt", "");
        write("build.sh", "LC_ALL=C cat ../shared.txt");

        deploy();
        assertTrue(report.get(1).contains("name a higher one as BuildDirectory"), report::toString);
    }

    @Test
    void shouldHideTheStateOfAnIncrementalCompiler() throws IOException {
        write("tsconfig.tsbuildinfo", "");
        write(
                "build.sh",
                """
                state=node_modules/.tmp/app.tsbuildinfo
                test -e tsconfig.tsbuildinfo -o -e $state || cp -r src dist
                mkdir -p node_modules/.tmp && touch $state
                """);
        assertEquals("[{app.js=a1}, {app.js=b1}]", deploy());

        write("src/a/app.js", "a2");
        assertEquals("[{app.js=a2}, {app.js=b1}]", deploy());
    }

    @Test
    void shouldCopyACommittedDirectoryThatGitIgnores() throws Exception {
        Program.require("git");
        write(".gitignore", "dist/\ndata/\n");
        write("src/a/data/committed", "yes");
        write("src/a/data/local", "no");
        final Process git =
                new ProcessBuilder("sh", "-c", "git init -q && git add -f src/a/data/committed")
                        .directory(scratch.resolve("my shop").toFile())
                        .start();
        assertEquals(0, git.waitFor());

        assertEquals("[{app.js=a1, data/committed=yes}, {app.js=b1}]", deploy());
    }

    @Test
    void shouldTakeTheSettingInAnyCaseAndReportItOnAFunction() throws IOException {
        write("template.yaml", SAM.replace("Berth: {BuildCommand", "berth: {buildCommand"));
        assertEquals("sh build.sh", read().step().command());

        write(
                "template.yaml",
                SAM.replace("A: {Type", "A: {Metadata: {Berth: {BuildCommand: make}}, Type"));
        assertTrue(
                read().omissions().stream()
                        .anyMatch(one -> one.reason().contains("at the top of the template")));

        Files.delete(scratch.resolve("my shop/template.yaml"));
        write(
                "serverless.yml",
                """
                service: shop
                provider: {name: aws, runtime: nodejs22.x}
                custom: {Berth: {BuildCommand: make}}
                functions: {a: {handler: dist/a/app.handler}}
                """);
        assertEquals("make", read().step().command());
    }

    @Test
    void shouldInstallTheToolsAndNotRunTheScriptOfAServiceAgain() throws IOException {
        Files.delete(scratch.resolve("my shop/template.yaml"));
        write(
                "serverless.yml",
                """
            service: shop
            provider: {name: aws, runtime: nodejs22.x}
            custom: {berth: {buildCommand: sh node_modules/tool}}
            package: {patterns: ['!**', 'dist/a/**']}
            functions: {a: {handler: dist/a/app.handler}}
            """);
        write(
                "package.json",
                "{\"scripts\": {\"build\": \"x\"}, \"devDependencies\": {\"tool\": \"1\"}}");
        write(
                "../bin/npm",
                "#!/bin/sh\ntest $1 = install && mkdir node_modules && cp build.sh node_modules/tool");
        assertTrue(scratch.resolve("bin/npm").toFile().setExecutable(true));

        assertEquals("[{dist/a/app.js=a1}]", deploy(), report::toString);
        assertEquals(1, report.size(), report::toString);
    }

    @Test
    void shouldWatchTheSourcesOfTheStep() throws IOException {
        final List<ChangeWatch.Scan> scans = CodePacks.scansOf(read(), new BuildOptions());
        final List<Object> before = looks(scans);
        write("src/a/app.js", "edited");

        assertNotEquals(before, looks(scans));
    }

    private static List<Object> looks(final List<ChangeWatch.Scan> scans) {
        final List<Object> looks = new ArrayList<>();
        for (final ChangeWatch.Scan scan : scans) {
            try {
                looks.add(scan.run());
            } catch (final IOException | BadCode missing) {
                looks.add(missing.toString());
            }
        }
        return looks;
    }
}
