package io.berth.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.code.FileTrees;
import io.berth.packaging.Archive;
import io.berth.templates.BuildSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs npm, pnpm, Yarn and esbuild against a registry on loopback. */
@Tag("long")
@Tag("concurrent")
class NodeBuildsTest {
    private static final String RUNTIME = "nodejs20.x";

    private Project project;
    @AutoClose private NpmRegistry registry;

    @BeforeEach
    void publish(@TempDir final Path scratch) throws Exception {
        project = new Project(scratch).offer("node", "npm", "esbuild");
        registry = new NpmRegistry(project);
        registry.publish("leaf", "1.0.0", Map.of());
        registry.publish("leaf", "2.0.0", Map.of());
        registry.publish("branch", "1.0.0", Map.of("leaf", "^1"));
        registry.publish("tool", "1.0.0", Map.of());
    }

    private String resultOf(final Archive archive, final String file) throws Exception {
        return project.run(
                archive,
                "node",
                "-e",
                "import('./" + file + "').then(m => console.log(m.handler()))");
    }

    @ParameterizedTest
    @ValueSource(strings = {"npm", "pnpm", "yarn"})
    void shouldInstallTheLockedVersionsOfAWorkspaceMember(final String manager) throws Exception {
        if (!manager.equals("npm")) {
            project.offer(manager);
        }
        final String shared = manager.equals("pnpm") ? "workspace:*" : "1.0.0";
        project.write("package.json", "{\"private\": true, \"workspaces\": [\"packages/*\"]}");
        if (manager.equals("pnpm")) {
            project.write("pnpm-workspace.yaml", "packages:\n  - 'packages/*'\n");
        }
        project.write(
                "packages/shared/package.json",
                "{\"name\": \"shared\", \"version\": \"1.0.0\", \"dependencies\": {\"branch\": \"^1\"}}");
        project.write("packages/shared/index.js", "module.exports = require('branch');");
        project.write(
                "packages/api/package.json",
                """
                {"name": "api", "version": "1.0.0", "dependencies": {"leaf": "^2", "shared": "%s"},
                 "devDependencies": {"tool": "^1"}}"""
                        .formatted(shared));
        project.write(
                "packages/api/app.js",
                "exports.handler = () => require('leaf') + ' ' + require('shared');");
        project.runIn(project.root, manager, "install");
        for (final String owner : List.of(".", "packages/api", "packages/shared")) {
            FileTrees.delete(project.root.resolve(owner).resolve("node_modules"));
        }
        FileTrees.delete(Path.of(project.environment.get("HOME")));
        registry.publish("leaf", "2.1.0", Map.of());
        final BuildRequest request = project.request("packages/api", RUNTIME, "app.js");

        final Archive archive = project.build(request);

        assertEquals("leaf2.0.0 branch1.0.0>leaf1.0.0", resultOf(archive, "app.js"));
        assertFalse(archive.names().toString().contains("tool"), archive.names()::toString);
        assertEquals(List.of(), project.warnings);

        registry.close();
        project.write("packages/shared/index.js", "module.exports = 'edited';");
        assertEquals("leaf2.0.0 edited", resultOf(project.build(request), "app.js"));
    }

    @Test
    void shouldWarnOfAnOutdatedLockAndCompileEveryModuleAgain() throws Exception {
        final String manifest =
                "{\"scripts\": {\"build\": \"test -e app.tsbuildinfo || cp -r src dist\"}, \"dependencies\": {\"leaf\": \"%s\"}}";
        project.write("package.json", manifest.formatted("^1"));
        project.runIn(project.root, "npm", "install");
        project.write("package.json", manifest.formatted("^2"));
        project.write("src/app.js", "exports.handler = () => require('leaf');");
        project.write("app.tsbuildinfo", "");

        final Archive archive = project.build(project.request(".", RUNTIME, "dist/app.js"));

        assertEquals("leaf2.0.0", resultOf(archive, "dist/app.js"));
        assertTrue(
                project.warnings.toString().contains("npm had to update package-lock.json"),
                project.warnings::toString);
    }

    @Test
    void shouldBundleTypeScriptWithFilesFromOutsideAndWithADevelopmentPackage() throws Exception {
        project.write(
                "fn/package.json",
                "\uFEFF{\"dependencies\": {\"leaf\": \"^2\"},\r\n\"devDependencies\": {\"tool\": \"^1\"}}");
        project.write(
                "common/text.ts", "import leaf from 'leaf'; export const text: string = leaf;");
        project.write(
                "fn/src/app.ts",
                "import tool from 'tool'; import {text} from '../../common/text.js';"
                        + "export const handler = (): string => text + tool;");
        final BuildRequest request =
                project.request(
                        "fn",
                        RUNTIME,
                        "app.js",
                        new BuildSettings(
                                BuildSettings.ESBUILD,
                                "Fn",
                                new BuildSettings.Bundling(
                                        List.of("src/app.ts"),
                                        List.of("--minify", "--sourcemap"),
                                        List.of(),
                                        false),
                                Map.of()));

        final Archive archive = project.build(request);
        assertEquals(List.of("app.js", "app.js.map"), archive.names());
        assertEquals("leaf2.0.0tool1.0.0", resultOf(archive, "app.js"));
        archive.read(
                name -> true,
                (name, content) -> assertFalse(new String(content).contains("my project"), name));

        final int requests = registry.requests.get();
        project.write("common/text.ts", "export const text: string = 'edited ';");
        assertEquals("edited tool1.0.0", resultOf(project.build(request), "app.js"));
        assertEquals(requests, registry.requests.get(), "nothing is installed again");

        project.write("common/text.ts", "export const text: = 1;");
        final BuildFailure failure = assertThrows(BuildFailure.class, () -> project.build(request));
        assertTrue(
                failure.getMessage()
                        .matches(".*: \\.\\./common/text.ts:1:19: .*Unexpected \"=\".*"),
                failure::getMessage);
        assertTrue(failure.output().contains("../common/text.ts:1:"), failure::output);
    }

    @Test
    void shouldCompileATypeScriptModuleThatNoTemplateDescribes() throws Exception {
        project.write(
                "lib/package.json", "{\"name\": \"own\", \"dependencies\": {\"leaf\": \"^1\"}}");
        project.write(
                "lib/index.js", "module.exports = require('node:util').format(require('leaf'));");
        project.write(
                "fn/package.json",
                "{\"type\": \"module\", \"dependencies\": {\"branch\": \"^1\", \"own\": \"file:../lib\"}}");
        project.write("fn/greeting.txt", "hello ");
        project.write(
                "fn/src/app.ts",
                "import fs from 'node:fs'; import branch from 'branch'; import own from 'own';"
                        + "export const sdks = () => [import('aws-sdk'), import('@aws-sdk/client-s3')];"
                        + "export const handler = () => fs.readFileSync('greeting.txt') + branch + own;");

        final Archive archive = project.build(project.request("fn", RUNTIME, "src/app.js"));

        assertEquals("hello branch1.0.0>leaf1.0.0leaf1.0.0", resultOf(archive, "src/app.mjs"));
    }

    @Test
    void shouldBundleCommonJsByDefaultEvenInAPackageOfModules() throws Exception {
        project.write("package.json", "{\"type\": \"module\"}");
        project.write("src/app.ts", "export const handler = () => typeof module;");
        final BuildSettings settings =
                new BuildSettings(
                        BuildSettings.ESBUILD,
                        "Fn",
                        new BuildSettings.Bundling(List.of(), List.of(), List.of(), true),
                        Map.of());

        final Archive archive =
                project.build(project.request(".", RUNTIME, "src/app.js", settings));

        assertEquals(List.of("src/app.js"), archive.names());
        assertEquals("object", resultOf(archive, "src/app.js"));
    }

    @Test
    void shouldKeepTheTypesThatDecoratorsNeedAtRunTime() throws Exception {
        final Path compiler = Path.of("../../node_modules/typescript").toRealPath();
        final Path link =
                Files.createDirectory(project.root.resolve("node_modules")).resolve("typescript");
        Files.createSymbolicLink(link, compiler);
        project.write("package.json", "{}");
        project.write(
                "tsconfig.json",
                "{\"compilerOptions\": {\"experimentalDecorators\": true, \"emitDecoratorMetadata\": true, \"lib\": [\"es5\"]}}");
        project.write("service.ts", "export class Service {}");
        project.write(
                "app.ts",
                """
                import {Service} from './service';
                let seen: UnknownType;
                Reflect.metadata = (key, types) => () => { seen = types[0].name; };
                const injectable = (target) => {};
                @injectable class Controller { constructor(service: Service) {} }
                export const handler = () => seen;""");

        final Archive archive = project.build(project.request(".", RUNTIME, "app.js"));

        assertEquals("Service", project.run(archive, "node", "-p", "require('./app').handler()"));
        Files.delete(link);
    }

    @Test
    void shouldRunTheBuildScriptIfItMustMakeTheHandler() throws Exception {
        project.write(
                "package.json",
                "{\"scripts\": {\"build\": \"node make.js\"}, \"devDependencies\": {\"tool\": \"^1\"}}");
        project.write(
                "make.js",
                "fs = require('fs'); fs.mkdirSync('dist');"
                        + "fs.writeFileSync('dist/app.js', `exports.handler = () => '${require('tool')}'`);");

        final Archive archive = project.build(project.request(".", RUNTIME, "dist/app.js"));

        assertEquals(List.of("dist/app.js", "make.js", "package.json"), archive.names());
        assertEquals("tool1.0.0", resultOf(archive, "dist/app.js"));
    }

    @Test
    void shouldDeployWhatAnInstallScriptGeneratesAlsoAfterAnEdit() throws Exception {
        project.write(
                "package.json",
                "{\"scripts\": {\"postinstall\": \"node make.js\"}, \"dependencies\": {\"leaf\": \"^1\"}}");
        final String script = "require('fs').writeFileSync('made.js', 'module.exports = %d')";
        project.write("make.js", script.formatted(1));
        project.write("app.js", "exports.handler = () => require('./made');");
        final BuildRequest request = project.request(".", RUNTIME, "app.js");
        assertEquals("1", resultOf(project.build(request), "app.js"));

        project.write("app.js", "exports.handler = () => 10 + require('./made');");
        assertEquals("11", resultOf(project.build(request), "app.js"));
        project.write("make.js", script.formatted(2));
        assertEquals("12", resultOf(project.build(request), "app.js"));
    }

    @Test
    void shouldInstallAgainIfAPackageThatYarnCopiesHasChanged() throws Exception {
        project.offer("yarn");
        project.write("yarn.lock", "");
        project.write("package.json", "{\"dependencies\": {\"own\": \"file:./lib\"}}");
        project.write("lib/package.json", "{\"name\": \"own\", \"version\": \"1.0.0\"}");
        project.write("app.js", "exports.handler = () => require('own');");
        final BuildRequest request = project.request(".", RUNTIME, "app.js");

        for (final String text : List.of("first", "second")) {
            project.write("lib/index.js", "module.exports = '" + text + "';");
            assertEquals(text, resultOf(project.build(request), "app.js"));
        }
    }

    @Test
    void shouldPutALayersPackagesWhereNodeLooks() throws Exception {
        project.write("a/package.json", "{\"dependencies\": {\"leaf\": \"^1\"}}");
        project.write("b/nodejs/package.json", "{\"dependencies\": {\"leaf\": \"^1\"}}");
        final List<String> expected =
                List.of(
                        "nodejs/node_modules/leaf/index.js",
                        "nodejs/node_modules/leaf/package.json",
                        "nodejs/package.json");

        assertEquals(
                expected,
                project.build(project.request("a", RUNTIME, null, Project.method(RUNTIME)))
                        .names());
        assertEquals(expected, project.build(project.request("b", "", null)).names());
    }

    @Test
    void shouldTellAMissingPackageFromAMissingNetwork() throws Exception {
        project.write("package.json", "{\"dependencies\": {\"no-such\": \"^1\"}}");
        project.write("app.js", "const x = require('no-such');");
        final Builder.Job job = project.job(project.request(".", RUNTIME, "app.js")).orElseThrow();
        final BuildFailure missing = assertThrows(BuildFailure.class, job::run);
        assertTrue(
                missing.getMessage().matches(".*exit code 1.*404.*no-such.*"), missing::getMessage);
        assertFalse(missing.isUnavailable());

        registry.close();
        final Builder.Job again =
                project.job(project.request(".", RUNTIME, "app.js")).orElseThrow();
        final BuildFailure offline = assertThrows(BuildFailure.class, again::run);
        assertTrue(offline.getMessage().contains("cannot reach its registry"), offline::getMessage);
        assertTrue(offline.isUnavailable());
        assertFalse(again.isDispensable());
        assertFalse(Files.exists(project.root.resolve("package-lock.json")));
    }

    @Test
    void shouldLeaveOutWhatNpmPackLeavesOut() throws Exception {
        project.write(
                "f/package.json",
                "{\"name\": \"f\", \"version\": \"1.0.0\", \"dependencies\": {\"leaf\": \"^1\"}}");
        project.write(
                "f/.npmignore",
                "# note\n.env\n/top.txt\ntest/\n*.{pem,KEY}\n!public.pem\ndocs/*.txt\n[!a].log\n[");
        project.write("f/lib/.npmignore", "local.js\n!.env");
        for (final String name :
                ("app.js .npmrc .env top.txt test/a.js a.pem b.key public.pem docs/a.txt docs/deep/a.txt a.log b.log local.js"
                                + " lib/.npmrc lib/.env lib/top.txt lib/test lib/local.js lib/deep/local.js lib/c.pem other/.env")
                        .split(" ")) {
            project.write("f/" + name, "");
        }
        final String packed =
                project.runIn(
                        project.root.resolve("f"),
                        "npm",
                        "pack",
                        "--dry-run",
                        "--json",
                        "--silent");

        final Archive archive =
                project.build(project.request("f", RUNTIME, "app.js", Project.method("")));

        assertEquals(
                new TreeSet<>(new ObjectMapper().readTree(packed).findValuesAsText("path")),
                archive.names().stream()
                        .filter(
                                name ->
                                        !name.startsWith("node_modules/")
                                                && !name.endsWith(".npmignore"))
                        .collect(Collectors.toCollection(TreeSet::new)));
    }

    @Test
    void shouldLeaveOutTheCredentialsAndIgnoredFilesOfALinkedPackage() throws Exception {
        project.write("f/package.json", "{\"dependencies\": {\"own\": \"file:../own\"}}");
        project.write("f/app.js", "");
        project.write("own/package.json", "{\"name\": \"own\", \"version\": \"1.0.0\"}");
        project.write("own/.gitignore", ".env");
        project.write("own/.env", "");
        project.write("own/.npmrc", "");

        final Archive archive =
                project.build(project.request("f", RUNTIME, "app.js", Project.method("")));

        assertEquals(
                Set.of(
                        "package.json",
                        "app.js",
                        "node_modules/own/package.json",
                        "node_modules/own/.gitignore"),
                Set.copyOf(archive.names()));
    }
}
