package io.berth.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.packaging.Archive;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A Node function gets what its project describes, whatever the user's machine has or is. */
@Tag("long")
@Tag("concurrent")
class CurrentNodeCodeTest {
    private Project project;
    @AutoClose private NpmRegistry registry;

    @BeforeEach
    void publish(@TempDir final Path scratch) throws Exception {
        project = new Project(scratch).offer("node", "npm", "esbuild");
        registry = new NpmRegistry(project);
        registry.publish("leaf", "1.0.0", Map.of());
        registry.publish("leaf", "2.0.0", Map.of());
        registry.publish("tool", "1.0.0", Map.of());
    }

    private void writeJson(final String name, final String text) throws Exception {
        project.write(name, text.replace('\'', '"'));
    }

    private BuildRequest request(final String directory, final String handler) {
        return project.request(directory, "nodejs20.x", handler);
    }

    private String resultOf(final Archive archive, final String file) throws Exception {
        return project.run(archive, "node", "-p", "require('./" + file + "').handler()");
    }

    @Test
    void shouldInstallTheListedVersionWhateverIsInstalledOrInALayer() throws Exception {
        final String manifest =
                "{'dependencies': {'leaf': '%s', 'own': 'file:../own'}, 'devDependencies': {'tool': '1'}}";
        writeJson("own/package.json", "{'name': 'own', 'version': '1.0.0'}");
        project.write("own/index.js", "module.exports = ' own';");
        writeJson("fn/package.json", manifest.formatted("1"));
        project.write("fn/app.js", "exports.handler = () => require('leaf') + require('own');");
        project.runIn(project.root.resolve("fn"), "npm", "install");
        writeJson("fn/package.json", manifest.formatted("2"));
        project.layerFiles = Set.of("nodejs/node_modules/leaf/package.json");

        final Archive archive = project.build(request("fn", "app.js"));

        assertEquals("leaf2.0.0 own", resultOf(archive, "app.js"));
        assertFalse(archive.names().toString().contains("tool"), archive.names()::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"npm", "pnpm", "yarn"})
    void shouldPackTheWorkersNativePackageOnAMac(final String manager) throws Exception {
        registry.publish(
                "glibc", "1.0.0", Map.of(), "{'os': ['linux'], 'cpu': ['x64'], 'libc': ['glibc']}");
        registry.publish(
                "musl", "1.0.0", Map.of(), "{'os': ['linux'], 'cpu': ['x64'], 'libc': ['musl']}");
        registry.publish("mac", "1.0.0", Map.of(), "{'os': ['darwin'], 'cpu': ['arm64']}");
        registry.publish(
                "native",
                "1.0.0",
                Map.of(),
                "{'optionalDependencies': {'glibc': '1', 'musl': '1', 'mac': '1'}}");
        writeJson("fn/package.json", "{'dependencies': {'native': '1'}}");
        project.offer(manager).runIn(project.root.resolve("fn"), manager, "install");
        final Path mac =
                project.write(
                        "mac.cjs",
                        """
                Object.defineProperty(process, 'platform', {value: 'darwin'});
                Object.defineProperty(process, 'arch', {value: 'arm64'});""");
        project.environment.put("NODE_OPTIONS", "--require \"" + mac + '"');
        project.architecture = "x86_64";

        final Archive archive = project.build(request("fn", "app.js"));

        assertEquals(
                List.of("node_modules/glibc/index.js", "node_modules/native/index.js"),
                archive.names().stream().filter(name -> name.endsWith("/index.js")).toList());
    }

    @Test
    void shouldRunTheBuildScriptAgainAndDropItsEarlierResults() throws Exception {
        writeJson("package.json", "{'scripts': {'build': 'mkdir -p lib && cp src/app.js lib'}}");
        project.write(".gitignore", "lib/");
        project.write("src/app.js", "exports.handler = () => 'new';");
        project.write("lib/app.js", "exports.handler = () => 'old';");
        project.write("lib/deleted.js", "");

        final Archive archive = project.build(request(".", "lib/app.js"));

        assertEquals("new", resultOf(archive, "lib/app.js"));
        assertFalse(archive.names().contains("lib/deleted.js"));
    }

    @Test
    void shouldCompileTypeScriptThatIsNewerThanTheHandlersJavaScript() throws Exception {
        Files.setLastModifiedTime(
                project.write("app.js", "exports.handler = () => 'old';"), FileTime.fromMillis(0));
        project.write("app.ts", "export const handler = (): string => 'new';");

        assertEquals("new", resultOf(project.build(request(".", "app.js")), "app.js"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "app.ts|import leaf from 'leaf'; import own from 'own'; export const handler = () => leaf + own;",
                "app.js|exports.handler = () => require('leaf') + require('own');"
            })
    void shouldGiveAMemberThePackagesThatOnlyTheRootLists(final String file, final String code)
            throws Exception {
        writeJson(
                "package.json",
                "{'private': true, 'workspaces': ['api'], 'dependencies': {'leaf': '2', 'own': 'file:libs/own', 'tool': '1'}}");
        writeJson("libs/own/package.json", "{'name': 'own', 'version': '1.0.0'}");
        project.write("libs/own/index.js", "module.exports = ' own';");
        writeJson("api/package.json", "{'name': 'api'}");
        project.write("api/" + file, code);

        final Archive archive = project.build(request("api", "app.js"));

        assertEquals("leaf2.0.0 own", resultOf(archive, "app.js"));
        assertFalse(archive.names().toString().contains("tool"), archive.names()::toString);
    }

    @Test
    void shouldCompileATypeScriptMemberOfTheWorkspace() throws Exception {
        writeJson("package.json", "{'private': true, 'workspaces': ['core', 'api']}");
        writeJson(
                "core/package.json",
                "{'name': '@acme/core', 'version': '1.0.0', 'main': 'index.ts'}");
        project.write("core/index.ts", "export const core: string = 'member';");
        writeJson("api/package.json", "{'name': 'api', 'dependencies': {'@acme/core': '*'}}");
        project.write(
                "api/app.ts",
                "import {core} from '@acme/core'; export const handler = () => core;");

        assertEquals("member", resultOf(project.build(request("api", "app.js")), "app.js"));
    }

    @Test
    void shouldNotBlameTheRegistryForAnInstallScriptAndWarnIfPnpmSkipsIt() throws Exception {
        registry.publish(
                "binary",
                "1.0.0",
                Map.of(),
                "{'scripts': {'install': 'echo getaddrinfo ENOTFOUND downloads; exit 1'}}");
        writeJson("package.json", "{'dependencies': {'binary': '1'}}");
        project.write("app.js", "require('binary');");
        final BuildRequest request = request(".", "app.js");

        final BuildFailure failure = assertThrows(BuildFailure.class, () -> project.build(request));
        assertTrue(
                failure.getMessage().matches("npm failed with .*ENOTFOUND downloads.*"),
                failure::getMessage);
        assertFalse(failure.isUnavailable());

        project.offer("pnpm").write("pnpm-workspace.yaml", "packages: []");
        project.build(request);
        // The warning must survive both the cached result and the cached installation.
        for (final String edit : List.of("require('binary');", "require('binary'); // edited")) {
            project.write("app.js", edit);
            project.warnings.clear();
            project.build(request);
            assertTrue(
                    project.warnings.toString().matches(".pnpm has skipped.*binary@.*"),
                    project.warnings::toString);
        }
    }
}
