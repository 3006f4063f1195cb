package io.berth.ops.apps;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.build.BuildFailure;
import io.berth.build.BuildProgress;
import io.berth.build.Builder;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** What a template's settings make of its code. A script stands in for npm. */
class TemplateBuildsTest implements BuildProgress {
    private static final String SAM =
            """
            Resources:
              Fn:
                Type: AWS::Serverless::Function
                Properties: {Runtime: nodejs22.x, CodeUri: ., Handler: src/app.handler}
                Metadata:
                  BuildMethod: esbuild
                  BuildProperties:
                    EntryPoints: [src/app.ts]
            """;
    private static final String SERVICE =
            """
            service: shop
            provider: {name: aws, runtime: nodejs22.x}
            functions:
              a: {handler: src/a.handler}
              b: {handler: src/b.handler}
            """;

    @TempDir Path scratch;

    private Path programs;

    @BeforeEach
    void createTools() throws IOException {
        programs = Files.createDirectory(scratch.resolve("bin"));
        Files.createDirectories(scratch.resolve("shop/.git"));
        Files.writeString(
                        programs.resolve("npm"),
                        """
                        #!/bin/sh
                        for name in inside outside left @scope/one engine; do
                          mkdir -p node_modules/$name
                          echo "module.exports = 'text of $name'" > node_modules/$name/index.js
                        done
                        """)
                .toFile()
                .setExecutable(true);
    }

    private void offerEsbuild() throws IOException {
        final Path local = Path.of("../../node_modules/.bin/esbuild");
        final Path found = Files.isExecutable(local) ? local : Path.of(Program.require("esbuild"));
        Files.createSymbolicLink(programs.resolve("esbuild"), found.toRealPath());
    }

    private void write(final String name, final String text) throws IOException {
        final Path file = scratch.resolve("shop").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private Application read() {
        return Templates.read(
                Templates.find(scratch.resolve("shop")),
                new Inputs(
                        "acme", null, null, null, Map.of(), Map.of(), label -> "http://a.test/"));
    }

    private Builder builder() {
        return new Builder(
                scratch.resolve("cache"),
                Map.of("PATH", programs + ":" + System.getenv("PATH")),
                this,
                false);
    }

    private static Optional<Builder.Job> jobOf(final Builder builder, final FunctionSpec function)
            throws IOException {
        return builder.jobFor(CodePacks.requestOf(function, Set.of(), Builder.ownArchitecture()));
    }

    private Optional<Builder.Job> firstJob() throws IOException {
        return jobOf(builder(), read().functions().get(0));
    }

    private static Map<String, String> filesOf(final Archive archive) throws IOException {
        final Map<String, String> files = new HashMap<>();
        archive.read(
                name -> true,
                (name, content) -> files.put(name, new String(content, StandardCharsets.UTF_8)));
        return files;
    }

    @Test
    void shouldApplySamsPropertiesAndPutTheResultWhereTheHandlerIs() throws IOException {
        offerEsbuild();
        write(
                "template.yaml",
                SAM
                        + """
                        Format: esm
                        Minify: false
                        Sourcemap: true
                        SourcesContent: false
                        OutExtension: [.js=.mjs]
                        Banner: [js=// the banner]
                        External: [outside]
                        """
                                .indent(8));
        write("src/app.ts", "import a from 'outside'; export const handler = (): string => a;");

        final Map<String, String> files = filesOf(firstJob().orElseThrow().run());

        assertEquals(Set.of("src/app.mjs", "src/app.mjs.map"), files.keySet());
        final String code = files.get("src/app.mjs");
        assertTrue(code.startsWith("// the banner\n"), code);
        assertTrue(code.contains("import a from \"outside\";"), code);
        assertFalse(files.get("src/app.mjs.map").contains("sourcesContent"));
    }

    @Test
    void shouldReadTheFilesThatAnAliasOfTypeScriptNames() throws IOException {
        offerEsbuild();
        write("template.yaml", SAM.replace("CodeUri: .", "CodeUri: api"));
        write(
                "tsconfig.json",
                "{\"compilerOptions\": {\"baseUrl\": \".\", \"paths\": {\"@own/*\": [\"libs/*\"]}}}");
        write("api/src/app.ts", "export {handler} from '@own/text';");

        for (final String text : List.of("first", "second")) {
            write("libs/text.ts", "export const handler = () => '" + text + "';");
            assertTrue(filesOf(firstJob().orElseThrow().run()).get("src/app.js").contains(text));
        }
    }

    @Test
    void shouldRefuseAnEarlierResultIfTheCompilerIsUnavailable() throws IOException {
        write("template.yaml", SAM);
        write("src/app.js", "old");
        write("src/app.ts", "new");
        try (CodePacks packs = packs()) {
            packs.pack(read());
            assertHas(
                    packs.problems().toString(),
                    "npm is not on the PATH",
                    "; --no-build deploys the files as they are");
        }
        try (CodePacks packs = packs("--no-build")) {
            packs.pack(read());
            assertEquals(List.of(), packs.problems());
        }
    }

    /** Returns packs whose builds find no tool. */
    private CodePacks packs(final String... options) {
        return new CodePacks(
                CommandLine.populateCommand(new BuildOptions(), options),
                new Output(System.out, System.err),
                Map.of("BERTH_BUILD_CACHE", scratch.resolve("cache").toString()));
    }

    @Test
    void shouldBuildNothingIfTheDirectoryHasOnlyTheResult() throws IOException {
        write("template.yaml", SAM);
        write("src/app.js", "");

        assertEquals(Optional.empty(), firstJob());
    }

    @ParameterizedTest
    @ValueSource(strings = {"plugins: [serverless-esbuild]\ncustom:", "build:"})
    void shouldGiveEachFunctionItsBundleAndWhatTheSettingsName(final String section)
            throws IOException {
        offerEsbuild();
        write(
                "serverless.yml",
                SERVICE
                        + section
                        + """

                          esbuild: {external: [outside/index.js, '@scope/*'], exclude: [left]}
                        package:
                          individually: true
                          patterns: ['assets/**', '!assets/secret', 'node_modules/engine/*.js']
                        """);
        write(
                "package.json",
                "{\"dependencies\": {\"inside\": \"1\", \"outside\": \"1\", \"left\": \"1\", \"@scope/one\": \"1\"}}");
        write("assets/page", "");
        write("assets/secret", "");
        final Builder builder = builder();
        for (final String name : List.of("a", "b")) {
            write(
                    "src/" + name + ".ts",
                    "export const handler = () => require('inside') + require('left');");
        }

        for (final FunctionSpec function : read().functions()) {
            final String bundle = function.handler().replace(".handler", ".js");
            final Map<String, String> files = filesOf(jobOf(builder, function).orElseThrow().run());
            assertEquals(
                    Set.of(
                            bundle,
                            "assets/page",
                            "node_modules/outside/index.js",
                            "node_modules/@scope/one/index.js",
                            "node_modules/engine/index.js"),
                    files.keySet());
            assertTrue(files.get(bundle).contains("text of inside"));
            assertFalse(files.get(bundle).contains("text of left"));
        }
    }

    @Test
    void shouldKeepEachModuleInPlaceForThePluginOfTypeScriptUnlessAnAliasNeedsTheBundle()
            throws IOException {
        offerEsbuild();
        write("serverless.yml", SERVICE + "plugins: [serverless-plugin-typescript]");
        write("src/a.ts", "export {page as handler} from './mail/render';");
        write("src/mail/render.ts", "export const page = (): string => __dirname;");
        final Map<String, String> files = filesOf(firstJob().orElseThrow().run());
        assertEquals(Set.of("src/a.js", "src/mail/render.js"), files.keySet());
        assertTrue(files.get("src/a.js").contains("require(\"./mail/render\")"));

        write("tsconfig.json", "{\"compilerOptions\": {\"paths\": {\"@/*\": [\"./src/*\"]}}}");
        write("src/a.ts", "export {page as handler} from '@/mail/render';");
        assertTrue(
                assertThrows(BuildFailure.class, firstJob().orElseThrow()::run)
                        .getMessage()
                        .startsWith("src/mail/render.ts uses its own path"));

        write("src/mail/render.ts", "export const page = (): string => 'a page';");
        assertTrue(filesOf(firstJob().orElseThrow().run()).get("src/a.js").contains("a page"));
    }

    @Test
    void shouldKeepAModuleThatUsesItsPathInPlaceIfNoBundlerIsAskedFor() throws IOException {
        offerEsbuild();
        write("serverless.yml", SERVICE);
        write("src/a.ts", "export {page as handler} from './mail/render';");
        write("src/mail/render.ts", "export const page = (): string => __dirname;");

        assertEquals(
                Set.of("src/a.js", "src/mail/render.js"),
                filesOf(firstJob().orElseThrow().run()).keySet());
    }

    @Test
    void shouldDeployTheVendorDirectoryBesideAModule() throws IOException {
        write(
                "serverless.yml",
                """
   service: shop
   provider: {name: aws, runtime: python3.12}
   plugins: [serverless-python-requirements]
   package: {individually: true}
   functions: {a: {handler: app.handler, module: orders, vendor: ./own}}
   """);
        write("orders/app.py", "");
        for (final String text : List.of("first", "second")) {
            write("own/rates.py", text);
            assertEquals(
                    Map.of("app.py", "", "rates.py", text),
                    filesOf(firstJob().orElseThrow().run()));
        }
    }

    @Test
    void shouldBuildTheGoProgramThatEachHandlerNames() throws IOException {
        write(
                "serverless.yml",
                SERVICE.replace("nodejs22.x", "go1.x").replaceAll("src/(.).handler", "bin/$1"));
        write("go.mod", "");
        write("main.go", "package main");
        write("cmd/b/main.go", "package main");

        final List<FunctionSpec> functions = read().functions();
        assertTrue(
                jobOf(builder(), functions.get(0)).orElseThrow().title().endsWith("shop with Go"));
        assertTrue(
                jobOf(builder(), functions.get(1)).orElseThrow().title().endsWith("cmd/b with Go"));
    }

    @Test
    void shouldBuildAgainForEachPackedFileAndForNoExcludedOne() throws IOException {
        write("serverless.yml", SERVICE + "package: {patterns: ['!*.log']}");
        write("package.json", "{\"dependencies\": {\"inside\": \"1\"}}");
        write("src/a.js", "");
        write("src/node_modules/own.js", "first");
        firstJob().orElseThrow().run();

        write("deploy.log", "");
        assertTrue(firstJob().orElseThrow().cached().isPresent());
        write("src/node_modules/own.js", "second");
        assertEquals(
                "second", filesOf(firstJob().orElseThrow().run()).get("src/node_modules/own.js"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{\"dependencies\": {\"inside\": \"1\"}}"})
    void shouldWatchNoExcludedFile(final String manifest) throws IOException {
        write("serverless.yml", SERVICE + "package: {patterns: ['!*.log']}");
        write("package.json", manifest);
        write("src/a.js", "");
        final ChangeWatch.Scan scan = CodePacks.scansOf(read(), new BuildOptions()).get(0);
        final Object before = scan.run();

        write("deploy.log", "");
        assertEquals(before, scan.run());
        write("src/b.js", "");
        assertNotEquals(before, scan.run());
    }

    @Override
    public void announce(final String line) {}

    @Override
    public void update(final String line) {}

    /** The last two rows have rules for publishing a package, which would exclude the handler. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ".npmignore|.env,lib|src/app.js",
                ".npmignore|lib|.env src/app.js",
                ".gitignore|.env,lib|lib/a.js src/app.js",
                ".npmignore|.env,lib,src|lib/a.js src/app.js",
                ".npmignore|*|lib/a.js src/app.js"
            })
    void shouldDeployNoCredentialsAndNoIgnoredFilesWithOrWithoutABuild(
            final String ignoreFile, final String patterns, final String deployed)
            throws IOException {
        write("template.yaml", SAM.substring(0, SAM.indexOf("    Metadata:")));
        write("package.json", "{\"dependencies\": {\"inside\": \"1\"}}");
        write(ignoreFile, patterns.replace(',', '\n'));
        final List<String> names =
                List.of(".env", ".npmrc", ".yarnrc", ".yarnrc.yml", "lib/a.js", "src/app.js");
        for (final String name : names) {
            write(name, "");
        }
        final List<String> expected = List.of(deployed.split(" "));

        assertEquals(
                expected,
                names.stream().filter(firstJob().orElseThrow().run().names()::contains).toList());

        write("node_modules/inside/index.js", "");
        try (CodePacks packs =
                new CodePacks(new BuildOptions(), new Output(System.out, System.err))) {
            final Application application = read();
            packs.pack(application);
            final Archive unbuilt = packs.archivesOf(application.functions().get(0)).get(0);
            assertEquals(expected, names.stream().filter(unbuilt.names()::contains).toList());
            assertTrue(unbuilt.names().contains("node_modules/inside/index.js"));
        }
    }

    /** The sign ~ stands for the NUL bytes of a line that Windows PowerShell has appended. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ".gitignore|.env|.env",
                ".gitignore|*.pem,.env,!.env|id.pem",
                ".gitignore|src/|",
                "src/.gitignore|*.@(pem+log)|id.pem",
                "src/.npmignore|app.js,*.pem|id.pem",
                "src/.npmignore|*.pem|",
                ".gitignore|logs,.~e~n~v~,~|.env"
            })
    void shouldLeaveOutIgnoredSecrets(
            final String ignoreFile, final String patterns, final String leftOut)
            throws IOException {
        write(
                "template.yaml",
                SAM.substring(0, SAM.indexOf("    Metadata:"))
                        .replace("., Handler: src/", "src, Handler: "));
        write(ignoreFile, patterns.replace(',', '\n').replace('~', '\0').replace('+', '|'));
        for (final String name : List.of("package.json", "app.js", ".env", "authority.pem")) {
            write("src/" + name, "{}");
        }
        write("src/id.pem", "-----BEGIN PRIVATE KEY-----");

        try (CodePacks packs =
                new CodePacks(new BuildOptions(), new Output(System.out, System.err))) {
            packs.pack(read());
            assertEquals(
                    leftOut == null ? List.of() : List.of("an ignore file lists " + leftOut),
                    packs.warnings().stream().map(line -> line.split(", so ")[0]).toList());
            final List<String> names = packs.archivesOf(read().functions().get(0)).get(0).names();
            assertEquals(!".env".equals(leftOut), names.contains(".env"));
            assertEquals(!patterns.contains("pem"), names.contains("id.pem"));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"[]|false", "['**']|false", "[.env]|true", "['.{env,other}*']|true"})
    void shouldDeployAnIgnoredSecretOfAServiceOnlyIfAPatternNamesIt(
            final String patterns, final boolean isDeployed) throws IOException {
        write("serverless.yml", SERVICE + "package:\n  patterns: " + patterns);
        write(".gitignore", ".env");
        for (final String name : List.of(".env", ".npmrc", "src/a.js", "src/b.js")) {
            write(name, "");
        }
        final List<List<String>> results = new ArrayList<>();
        try (CodePacks packs = packs()) {
            packs.pack(read());
            results.add(packs.archivesOf(read().functions().get(0)).get(0).names());
        }
        write("package.json", "{\"dependencies\": {\"inside\": \"1\"}}");
        results.add(firstJob().orElseThrow().run().names());

        for (final List<String> names : results) {
            assertEquals(isDeployed, names.contains(".env"));
            assertFalse(names.contains(".npmrc"));
        }
    }

    @Test
    void shouldDeployNoJavaScriptThatLiesBesideItsTypeScript() throws IOException {
        offerEsbuild();
        write("serverless.yml", SERVICE);
        write("src/a.ts", "export {word as handler} from './word.js';");
        write("src/word.ts", "export const word = (): string => 'current';");
        write("src/a.js", "exports.handler = () => 'stale';");
        write("src/word.js", "exports.word = () => 'stale';");

        final Map<String, String> files = filesOf(firstJob().orElseThrow().run());
        assertTrue(files.get("src/word.js").contains("current"));
        assertFalse(files.toString().contains("stale"));
    }

    @Test
    void shouldBundleAnIgnoredSecretOnlyOnRequest() throws IOException {
        offerEsbuild();
        write("serverless.yml", SERVICE + "plugins: [serverless-esbuild]");
        write(".gitignore", "credentials.json");
        write("src/credentials.json", "{\"password\": \"dummy\"}");
        write(
                "src/a.ts",
                "import login from './credentials.json'; export const handler = () => login;");
        assertTrue(
                assertThrows(BuildFailure.class, firstJob().orElseThrow()::run)
                        .getMessage()
                        .contains("'!credentials.json'"));

        write(".npmignore", "!credentials.json");
        assertTrue(filesOf(firstJob().orElseThrow().run()).get("src/a.js").contains("dummy"));
    }
}
