package io.berth.build;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.berth.code.RuntimeLabels;
import io.berth.packaging.Archive;
import io.berth.storage.Sha256;
import io.berth.testing.Zip;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs uv and pip with local wheels, each of which prints its own tag. */
@Tag("long")
@Tag("concurrent")
class PythonBuildsTest {
    private static final String BILLING = "billing-1.0-py3-none-any.whl";

    private HttpServer server;
    private Project project;
    private Path wheels;

    @BeforeEach
    void makeWheels(@TempDir final Path scratch) throws IOException {
        project = new Project(scratch).offer("python3");
        wheels = Files.createDirectory(scratch.resolve("wheels"));
        project.environment.put("PIP_FIND_LINKS", wheels.toString());
        wheel("pure", "py3-none-any", "Requires-Dist: native\n");
        for (final String python : new String[] {"cp312-cp312", "cp313-cp313"}) {
            wheel("native", python + "-manylinux2014_x86_64", "");
            wheel("native", python + "-manylinux_2_28_aarch64", "");
            wheel("native", python + "-macosx_11_0_arm64", "");
        }
    }

    private void wheel(final String name, final String tag, final String metadata)
            throws IOException {
        wheel(wheels, name, tag, metadata, tag);
    }

    private static void wheel(
            final Path directory,
            final String name,
            final String tag,
            final String metadata,
            final String printed)
            throws IOException {
        final String info = name + "-1.0.dist-info/";
        final Map<String, String> files =
                Map.of(
                        name + "/__init__.py",
                        "print('" + printed + "')",
                        info + "METADATA",
                        "Metadata-Version: 2.1\nName: " + name + "\nVersion: 1.0\n" + metadata,
                        info + "WHEEL",
                        "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: " + tag + '\n',
                        info + "RECORD",
                        name + "/__init__.py,,\n" + info + "RECORD,,\n");
        final Zip zip = new Zip();
        files.forEach(zip::add);
        zip.writeTo(directory.resolve(name + "-1.0-" + tag + ".whl"));
    }

    private String nativeOf(final Archive archive, final String directory) throws Exception {
        return project.run(archive, "python3", "-S", directory + "native/__init__.py");
    }

    @ParameterizedTest
    @ValueSource(strings = {"uv", "pip3"})
    void shouldInstallWheelsForTheFunctionsVersionAndProcessor(final String tool) throws Exception {
        project.offer(tool);
        project.write("common-requirements.txt", "pure==1.0\n");
        Files.write(
                project.write("src/requirements.txt", ""),
                "\uFEFF# Saved by PowerShell\r\n-r ../common-requirements.txt\r\n"
                        .getBytes(StandardCharsets.UTF_16LE));
        project.write("src/app.py", "import pure");

        project.architecture = RuntimeLabels.X86;
        final Archive archive = project.build(project.request("src", "python3.12", "app.py"));
        assertEquals("cp312-cp312-manylinux2014_x86_64", nativeOf(archive, ""));
        assertEquals("py3-none-any", project.run(archive, "python3", "-S", "app.py"));

        project.architecture = RuntimeLabels.ARM;
        final BuildRequest other = project.request("src", "python3.13", "app.py");
        assertEquals("cp313-cp313-manylinux_2_28_aarch64", nativeOf(project.build(other), ""));

        Files.move(wheels, wheels.resolveSibling("gone"));
        project.write("src/app.py", "print('edited')");
        assertEquals("edited", project.run(project.build(other), "python3", "-S", "app.py"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"uv", "pip3"})
    void shouldBuildALayerFromAProjectFileAndNameAMissingWheel(final String tool) throws Exception {
        project.offer(tool);
        project.architecture = RuntimeLabels.X86;
        project.write(
                "layer/pyproject.toml", "[project]\nname = 'a'\ndependencies = ['native>=1']");
        project.write("layer/helper.py", "");

        final Archive archive =
                project.build(
                        project.request("layer", "python3.13", null, Project.method("python3.13")));
        assertEquals("cp313-cp313-manylinux2014_x86_64", nativeOf(archive, "python/"));
        assertTrue(archive.names().contains("python/helper.py"));

        project.write("src/requirements.txt", "native");
        project.write("src/app.py", "import native");
        final Builder.Job job =
                project.job(project.request("src", "python3.10", "app.py")).orElseThrow();
        final BuildFailure failure = assertThrows(BuildFailure.class, job::run);
        assertTrue(failure.getMessage().contains("native"), failure::getMessage);
        assertFalse(job.isDispensable());
    }

    @ParameterizedTest
    @ValueSource(strings = {"uv", "pip3"})
    void shouldJudgeMarkersByTheFunctionsPythonAndProcessor(final String tool) throws Exception {
        project.offer(tool).architecture = RuntimeLabels.ARM;
        wheel(
                "backport",
                "py3-none-any",
                "Requires-Dist: indirect; platform_machine == 'aarch64' and python_full_version < '3.9'\n");
        wheel("indirect", "py3-none-any", "");
        project.write(
                "requirements.txt",
                "backport; python_version < '3.9'\npure; python_version >= '3.9'");

        final Archive archive = project.build(project.request(".", "python3.8", "app.py"));

        assertEquals(
                List.of("backport/__init__.py", "indirect/__init__.py"),
                archive.names().stream().filter(name -> name.endsWith(".py")).toList());
    }

    @Test
    void shouldReplaceAnEarlierInstallationAndIgnoreThatOfALayer() throws Exception {
        project.offer("uv").architecture = RuntimeLabels.X86;
        project.layerFiles = Set.of("python/native-0.9.dist-info/METADATA");
        project.write("requirements.txt", "native==1.0");
        project.write("native/__init__.py", "print('old')");
        project.write("native/gone.py", "");
        project.write(
                "native-0.9.dist-info/RECORD",
                "native/__init__.py,sha256=a,1\r\nnative/gone.py,,\r\n");

        final Archive archive = project.build(project.request(".", "python3.12", "app.py"));

        assertEquals("cp312-cp312-manylinux2014_x86_64", nativeOf(archive, ""));
        assertEquals(
                List.of(),
                archive.names().stream().filter(name -> name.matches(".*(gone|0\\.9).*")).toList());
    }

    @Test
    void shouldRefuseALockThatIsOlderThanItsProject() throws Exception {
        project.offer("uv");
        final BuildRequest request = writeMember("{index = 'own'}", true);
        project.build(request);
        assertEquals(List.of(), project.warnings);

        final Path manifest = project.root.resolve("api/pyproject.toml");
        Files.writeString(
                manifest,
                Files.readString(manifest)
                        .replace("dependencies = [", "dependencies = ['added', "));
        assertHas(refusalOf(request), "uv.lock does not match pyproject.toml: run 'uv lock'");
    }

    private String refusalOf(final BuildRequest request) {
        return assertThrows(BuildFailure.class, () -> project.build(request)).getMessage();
    }

    @ParameterizedTest
    @CsvSource({"poetry, pyproject.toml, poetry lock", "pipenv, Pipfile, pipenv lock"})
    void shouldRefuseAnOutdatedLockOfPoetryOrPipenv(
            final String tool, final String name, final String remedy) throws Exception {
        project.offer(tool, "uv");
        final BuildRequest request = writeExportable(tool);
        project.runIn(project.root, tool, "lock");
        project.write(name, Files.readString(project.root.resolve(name)).replace("1.0'", "2.0'"));

        assertHas(refusalOf(request), remedy);
    }

    /** Serves a public and a private index that both have "billing", and returns the latter. */
    private String serveIndexes() throws IOException {
        for (final String index : List.of("public", "private")) {
            final Path directory = Files.createDirectories(wheels.resolve(index + "/billing"));
            wheel(directory, "billing", "py3-none-any", "", index);
            Files.writeString(
                    directory.resolve("page"),
                    "<a href='%s#sha256=%s'>%1$s</a>"
                            .formatted(BILLING, Sha256.of(directory.resolve(BILLING))));
        }
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    final String path = exchange.getRequestURI().getPath();
                    final Path file = wheels.resolve(path.substring(1).replaceFirst("/$", "/page"));
                    final boolean isDenied =
                            path.startsWith("/private")
                                    && !exchange.getRequestHeaders().containsKey("Authorization");
                    final int status = isDenied ? 401 : Files.exists(file) ? 200 : 404;
                    final boolean hasBody =
                            status == 200 && exchange.getRequestMethod().equals("GET");
                    exchange.getResponseHeaders().set("Content-Type", "text/html");
                    exchange.sendResponseHeaders(status, hasBody ? Files.size(file) : -1);
                    if (hasBody) {
                        Files.copy(file, exchange.getResponseBody());
                    }
                    exchange.close();
                });
        server.start();
        final String url = "http://127.0.0.1:" + server.getAddress().getPort();
        project.environment.keySet().removeIf(name -> name.startsWith("PIP_"));
        project.environment.putAll(
                Map.of(
                        "UV_DEFAULT_INDEX", url + "/public",
                        "UV_INDEX_OWN_USERNAME", "ann",
                        "UV_INDEX_OWN_PASSWORD", "dummy",
                        "UV_NO_CACHE", "1",
                        "UV_PYTHON_DOWNLOADS", "never"));
        return url + "/private";
    }

    /** The lock has the private package, although the public index has one of the same name. */
    private BuildRequest writeExportable(final String tool) throws Exception {
        final String url = serveIndexes().replace("//", "//ann:dummy@");
        final String open = project.environment.get("UV_DEFAULT_INDEX");
        if (tool.equals("poetry")) {
            project.write(
                    "pyproject.toml",
                    """
    [tool.poetry]
    package-mode = false
    source = [{name = 'open', url = '%s'}, {name = 'own', url = '%s', priority = 'explicit'}]
    dependencies = {python = '>=3.8', billing = {version = '1.0', source = 'own'}}
    """
                            .formatted(open, url));
        } else {
            project.write(
                    "Pipfile",
                    """
    [[source]]
    name = 'own'
    url = '%s'
    verify_ssl = false
    [packages]
    billing = '==1.0'
    """
                            .formatted(url));
        }
        // No tool may turn to the real public index.
        project.environment.put("PIP_INDEX_URL", open);
        project.environment.put("HTTPS_PROXY", open);
        project.environment.put("VIRTUALENV_NO_SEED", "1");
        // Debian's Pipenv locks only with the system's Python and its packages.
        project.environment.put(
                "PIPENV_PYTHON", Path.of("/usr/bin/python3").toRealPath().toString());
        project.environment.put("PYENV_ROOT", wheels.toString());
        project.environment.put("VIRTUALENV_SYSTEM_SITE_PACKAGES", "1");
        project.environment.put("POETRY_VIRTUALENVS_CREATE", "false");
        project.write("app.py", "import billing");
        return project.request(".", "python3.13", "app.py");
    }

    @ParameterizedTest
    @CsvSource({"poetry, uv, poetry.lock", "poetry, pip3, poetry.lock", "pipenv, uv, Pipfile.lock"})
    void shouldInstallWhatPoetryOrPipenvHasLocked(
            final String tool, final String installer, final String lock) throws Exception {
        project.offer(tool, installer);
        final BuildRequest request = writeExportable(tool);
        project.runIn(project.root, tool, "lock");

        assertEquals("private", project.run(project.build(request), "python3", "-S", "app.py"));
        assertEquals(List.of(), project.warnings);
        assertEquals(
                " from " + project.root.resolve(lock), project.job(request).orElseThrow().origin());

        project.isForced = true;
        wheel(wheels.resolve("private/billing"), "billing", "py3-none-any", "", "forged");
        project.environment.put("PIP_NO_CACHE_DIR", "1");
        assertHas(
                assertThrows(BuildFailure.class, () -> project.build(request))
                        .output()
                        .toLowerCase(Locale.ROOT),
                "hash");
    }

    @Test
    void shouldNeedPoetryOnlyForItsLock() throws Exception {
        project.offer("uv")
                .write(
                        "pyproject.toml",
                        "project.dependencies = ['pure']\ntool.poetry.dependencies.python = '*'");
        project.write("app.py", "import pure");
        project.architecture = RuntimeLabels.X86;
        final BuildRequest request = project.request(".", "python3.13", "app.py");
        assertEquals(
                "py3-none-any", project.run(project.build(request), "python3", "-S", "app.py"));

        project.write("poetry.lock", "");
        assertHas(refusalOf(request), "poetry is not on the PATH");
    }

    @AfterEach
    void stopIndexes() {
        if (server != null) {
            server.stop(0);
        }
    }

    private BuildRequest writeMember(final String source, final boolean isLocked) throws Exception {
        project.write("pyproject.toml", "[tool.uv.workspace]\nmembers = ['api', 'libraries/*']");
        project.write(
                "api/pyproject.toml",
                """
                [project]
                name = 'api'
                version = '1'
                requires-python = '>=3.8'
                dependencies = ["billing; python_version == '3.13'"]
                [tool.uv.sources]
                billing = %s
                [[tool.uv.index]]
                name = 'own'
                url = '%s'
                explicit = true
                """
                        .formatted(source, serveIndexes()));
        project.write("api/app.py", "import billing");
        if (isLocked) {
            project.runIn(project.root, "uv", "lock");
        }
        return project.request("api", "python3.13", "app.py");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldTakeAPackageFromTheIndexThatTheProjectNames(final boolean isLocked)
            throws Exception {
        project.offer("uv");
        final BuildRequest request = writeMember("{index = 'own'}", isLocked);

        assertEquals("private", project.run(project.build(request), "python3", "-S", "app.py"));
    }

    @ParameterizedTest
    @CsvSource({
        "uv.toml, index, pyproject.toml, project.name = 'a';project.version = '1';project.dependencies = ['billing']",
        "uv.toml, index, requirements.txt, billing",
        "pyproject.toml, tool.uv.index, requirements.txt, billing"
    })
    void shouldUseTheIndexThatADirectoryAboveNamesOrRefuseWithoutUv(
            final String settings, final String table, final String list, final String text)
            throws Exception {
        project.write(
                settings, "[[%s]]\nname = 'own'\nurl = '%s'".formatted(table, serveIndexes()));
        project.write("api/" + list, text.replace(';', '\n'));
        project.write("api/app.py", "import billing");
        final BuildRequest request = project.request("api", "python3.13", "app.py");
        if (list.endsWith(".txt")) {
            assertHas(refusalOf(request), "pip ignores", settings);
        }

        project.offer("uv");
        assertEquals("private", project.run(project.build(request), "python3", "-S", "app.py"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "uv.toml|UTF-8|[[index]];url = http://127.0.0.1/|TOML 1.0 near line 2",
                "pyproject.toml|UTF-8|[tool.uv.workspace];members = [api]|TOML 1.0 near line 2",
                "uv.toml|UTF-16|index-url = \"http://127.0.0.1/\"|save it as UTF-8"
            })
    void shouldRefuseUnreadableSettingsThatNameASource(
            final String name, final Charset charset, final String text, final String cause)
            throws Exception {
        final Path settings = project.offer("pip3").write(name, "[tool.uv]\npackage = no");
        project.write("api/requirements.txt", "pure");
        project.write("api/app.py", "import pure");
        final BuildRequest request = project.request("api", "python3.13", "app.py");
        final String harmless = Files.readString(settings);
        Files.writeString(settings, text.replace(';', '\n'), charset);
        // pip never reads these settings, so it is refused only for an index that Berth can make
        // out.
        if (charset.equals(StandardCharsets.UTF_8)) {
            project.job(request).orElseThrow().check();
        } else {
            assertHas(refusalOf(request), "pip ignores");
        }
        project.offer("uv").write(name, harmless);
        project.job(request).orElseThrow().check();

        Files.writeString(settings, text.replace(';', '\n'), charset);

        final Builder.Job job = project.job(request).orElseThrow();
        assertHas(assertThrows(BuildFailure.class, job::check).getMessage(), name, cause);
    }

    @ParameterizedTest
    @CsvSource({"uv.toml, true", "pyproject.toml, true", "uv.toml, false"})
    void shouldRefuseOnlyTheUnreadableSettingsThatUvWouldUse(
            final String name, final boolean isHidden) throws Exception {
        final int depth = 1100;
        project.offer("uv")
                .write(name, "[tool.uv]\nindex = " + "[".repeat(depth) + "]".repeat(depth));
        project.write(isHidden ? "api/uv.toml" : "api/notes.toml", "offline = true");
        project.write("api/requirements.txt", "pure");
        project.write("api/app.py", "import pure");
        final Builder.Job job =
                project.job(project.request("api", "python3.13", "app.py")).orElseThrow();

        if (isHidden) {
            assertDoesNotThrow(job::check);
        } else {
            assertHas(assertThrows(BuildFailure.class, job::check).getMessage(), name, "TOML 1.0");
        }
    }

    @Test
    void shouldRefuseAnExportedListThatHasLostItsIndex() throws Exception {
        project.offer("uv");
        final BuildRequest request = writeMember("{index = 'own'}", false);
        project.write("api/requirements.txt", "billing==1.0");
        assertHas(refusalOf(request), "public index", "overrides tool.uv.sources");

        project.write("api/requirements.txt", "-i http://127.0.0.1/\nbilling==1.0");
        assertDoesNotThrow(project.job(request).orElseThrow()::check);
    }

    @Test
    void shouldGiveUvTheIndexOfPipsOwnSettings() throws Exception {
        final String url = serveIndexes().replace("//", "//ann:dummy@");
        // The public index must not be reached even if the settings are ignored.
        project.offer("uv")
                .environment
                .put("HTTPS_PROXY", project.environment.remove("UV_DEFAULT_INDEX"));
        final Path settings =
                project.write(
                        "pip.conf",
                        "\uFEFF[global]\r\nindex_url =\r\n    "
                                + url
                                + " # ours\r\nextra-index-url =\r\ntimeout = 5");
        project.environment.put("PIP_CONFIG_FILE", settings.toString());
        project.write("api/requirements.txt", "billing");
        project.write("api/app.py", "import billing");

        assertEquals(
                "private",
                project.run(
                        project.build(project.request("api", "python3.13", "app.py")),
                        "python3",
                        "-S",
                        "app.py"));
    }

    @Test
    void shouldRefuseAPackageThatDiffersFromTheLocksHash() throws Exception {
        project.offer("uv");
        final BuildRequest request = writeMember("{index = 'own'}", true);
        wheel(wheels.resolve("private/billing"), "billing", "py3-none-any", "", "forged");

        final BuildFailure failure = assertThrows(BuildFailure.class, () -> project.build(request));

        assertTrue(failure.output().contains("Hash mismatch"), failure::output);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldTakeAndFollowAnotherMemberOfTheWorkspace(final boolean isLocked) throws Exception {
        project.offer("uv");
        project.write(
                "libraries/billing/pyproject.toml",
                """
                [project]
                name = 'billing'
                version = '1.0'
                [build-system]
                requires = ['uv_build']
                build-backend = 'uv_build'
                """);
        project.write("libraries/billing/src/billing/__init__.py", "print('member')");
        final BuildRequest request = writeMember("{workspace = true}", isLocked);
        project.environment.remove("UV_NO_CACHE");

        assertEquals("member", project.run(project.build(request), "python3", "-S", "app.py"));
        project.write("libraries/billing/src/billing/__init__.py", "print('edited')");
        assertEquals("edited", project.run(project.build(request), "python3", "-S", "app.py"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "pip3|tool.uv.sources.pure.index = \"own\"|pip ignores the project's sources",
                "pip3|tool.uv.index = [{url = \"http://127.0.0.1/\"}]|pip ignores the project's sources",
                "uv|tool.poetry.dependencies.pure.source = \"own\"|ignore tool.poetry.dependencies.pure",
                "uv|tool.poetry.dependencies.pure.path = \"pure\"|ignore tool.poetry.dependencies.pure",
                "uv|tool.pdm.source = [{url = \"http://127.0.0.1/\"}]|ignore tool.pdm.source"
            })
    void shouldRefuseASourceThatTheToolWouldIgnore(
            final String tool, final String setting, final String cause) throws Exception {
        project.offer(tool).environment.remove("PIP_FIND_LINKS");
        project.write("src/pyproject.toml", "project.dependencies = ['pure']\n" + setting);
        project.write("src/app.py", "import pure");

        final Builder.Job job =
                project.job(project.request("src", "python3.13", "app.py")).orElseThrow();

        final String said = assertThrows(BuildFailure.class, job::check).getMessage();
        assertTrue(said.contains(cause), said);
    }
}
