package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.code.FileTrees;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Layer;
import io.berth.manifest.LogSettings;
import io.berth.manifest.SandboxOptions;
import io.berth.packaging.OtherRuntime;
import io.berth.packaging.RuntimeChoice;
import io.berth.worker.runtime.RuntimeSettings;
import io.berth.worker.sandbox.HostDriver.Box;
import io.berth.worker.sandbox.StartProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The interpreter, variables and search paths that a function finds in a real sandbox. */
@Tag("long")
@Tag("concurrent")
class FunctionEnvironmentTest extends RealProcesses {
    private static final String WRAPPER =
            """
            #!/bin/bash
            export WRAPPED=yes
            exec "${@:1:$#-1}" $EXTRA "${@: -1}"
            """;
    private static final String DESCRIBE =
            """
            import os, shutil, sys, tempfile
            def h(event, context):
                first = all(os.path.samefile(shutil.which(name) or "/", sys.executable) for name in ("python", "python3"))
                return dict(os.environ, version="%d.%d" % sys.version_info[:2], first=first, usual=os.path.expanduser("~") + " " + tempfile.gettempdir())
            """;

    /** A handler by reflection, so that its class needs no other. */
    public static final class Wrapped {
        public String h() {
            return System.getenv("WRAPPED") + " " + System.getProperty("extra");
        }
    }

    @AfterEach
    void removeDefaultLayers() throws IOException {
        for (final Path layer : FileTrees.list(directory.resolve("default layers"))) {
            FileTrees.delete(layer);
        }
    }

    @Test
    void shouldSetLambdasVariables() throws IOException {
        final JsonNode seen =
                describe(
                        Map.of(),
                        SandboxOptions.DEFAULTS.with(
                                o -> o.logging = new LogSettings(true, "WARN", "INFO", "all")));

        assertTrue(seen.get("first").asBoolean(), "its own interpreter leads PATH");
        assertEquals(
                "AWS_Lambda_python" + seen.get("version").asText(),
                seen.get("AWS_EXECUTION_ENV").asText());
        Map.of(
                        "AWS_SESSION_TOKEN", ".+",
                        "AWS_XRAY_DAEMON_ADDRESS", "127.0.0.1:2000",
                        "AWS_LAMBDA_INITIALIZATION_TYPE", "on-demand",
                        "AWS_LAMBDA_LOG_FORMAT", "JSON",
                        "AWS_LAMBDA_LOG_LEVEL", "WARN",
                        "AWS_LAMBDA_LOG_GROUP_NAME", "all",
                        "AWS_LAMBDA_LOG_STREAM_NAME", "\\d{4}/\\d\\d/\\d\\d/probe\\[7][0-9a-f]{32}",
                        "LAMBDA_RUNTIME_DIR", "/var/runtime",
                        "PATH", ".*:/usr/bin:.*:/opt/bin",
                        "LD_LIBRARY_PATH", ".*/usr/lib.*:/var/task:/var/task/lib:/opt/lib")
                .forEach(
                        (name, form) ->
                                assertTrue(
                                        seen.path(name).asText().matches(form),
                                        name + " in " + seen));
    }

    @Test
    void shouldGiveNoDummyTokenToAFunctionWithItsOwnKeys() throws IOException {
        final JsonNode seen = describe(Map.of("AWS_ACCESS_KEY_ID", "own"), SandboxOptions.DEFAULTS);

        assertEquals("own", seen.get("AWS_ACCESS_KEY_ID").asText());
        assertFalse(seen.has("AWS_SESSION_TOKEN") || seen.has("AWS_LAMBDA_LOG_FORMAT"));
        assertEquals("/tmp /tmp", seen.get("HOME").asText() + " " + seen.get("TMPDIR").asText());
        assertEquals("/tmp /tmp", seen.get("usual").asText());
    }

    @Test
    void shouldRunTheVersionThatIsAskedFor() throws IOException {
        final String usual = describe(Map.of(), SandboxOptions.DEFAULTS).get("version").asText();
        // On a host with one Python this is the default's version. RuntimeSettingsTest has several.
        final String other =
                settings
                        .runtimes()
                        .offers()
                        .get(FunctionRuntime.PYTHON)
                        .versions()
                        .keySet()
                        .stream()
                        .filter(version -> !version.equals(usual))
                        .findFirst()
                        .orElse(usual);

        final JsonNode seen =
                describe(
                        Map.of(),
                        SandboxOptions.DEFAULTS.with(o -> o.runtimeName = "python" + other));
        assertEquals(other, seen.get("version").asText());
        assertTrue(seen.get("first").asBoolean());
    }

    @Test
    void shouldNotStartOnAnotherVersionOrArchitecture() throws IOException {
        final String other = RuntimeSettings.ARCHITECTURE.equals("arm64") ? "x86_64" : "arm64";

        assertEquals(
                "Runtime.Unavailable: this worker lacks python3.99: run 'berth runtimes install python3.99' on each worker's host, or set the function's variable BERTH_ALLOW_OTHER_RUNTIME=true to allow another version",
                problemWith(SandboxOptions.DEFAULTS.with(o -> o.runtimeName = "python3.99")));
        assertEquals(
                "Runtime.Unavailable: this worker lacks " + OtherRuntime.lackOfArchitecture(other),
                problemWith(SandboxOptions.DEFAULTS.with(o -> o.architecture = other)));
    }

    private String problemWith(final SandboxOptions options) throws IOException {
        return start(FunctionRuntime.PYTHON, "f.h", files("f.py", DESCRIBE), 1, Map.of(), options)
                .problem()
                .text();
    }

    @Test
    void shouldNameBothVersionsAndArchitecturesWhenAStartFails() throws IOException {
        final String other = RuntimeSettings.ARCHITECTURE.equals("arm64") ? "x86_64" : "arm64";
        final SandboxOptions options =
                SandboxOptions.DEFAULTS.with(
                        o -> {
                            o.runtimeName = "python3.99";
                            o.architecture = other;
                        });
        final String text =
                start(
                                FunctionRuntime.PYTHON,
                                "f.h",
                                files("f.py", "raise ImportError('x' * 999)"),
                                1,
                                Map.of(OtherRuntime.VARIABLE, "true"),
                                options)
                        .problem()
                        .text();

        assertTrue(
                text.matches(
                        "Runtime.ImportModuleError: .* \\(the function asks for python3.99 and %s, but runs on python3.\\d+ and %s\\)"
                                .formatted(other, RuntimeSettings.ARCHITECTURE)),
                text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
        PYTHON | f.py | -Xextra=1  | import os, sys\\ndef h(e, c): return os.environ['WRAPPED'] + ' ' + sys._xoptions['extra']
        NODE   | f.js | --title=1  | exports.h = async () => process.env.WRAPPED + ' ' + process.title
        RUBY   | f.rb | -F1        | def h(event:, context:) ENV['WRAPPED'] + ' ' + $;.source end
        """)
    void shouldStartThroughTheWrapper(
            final FunctionRuntime runtime,
            final String file,
            final String extra,
            final String source)
            throws IOException {
        assertWrapped(runtime, "f.h", files(file, source.translateEscapes()), extra);
    }

    @Test
    void shouldStartJavaThroughTheWrapperWithItsHandlerInALayer() throws IOException {
        final String file = Wrapped.class.getName().replace('.', '/') + ".class";
        final Layer jars = layer(Map.of("java/lib/h.jar", zip(Map.of(file, resource(file)))));
        assertWrapped(
                FunctionRuntime.JAVA,
                Wrapped.class.getName() + "::h",
                files("a.txt", ""),
                "-Dextra=1",
                jars);
    }

    private void assertWrapped(
            final FunctionRuntime runtime,
            final String handler,
            final Map<String, byte[]> files,
            final String extra,
            final Layer... more)
            throws IOException {
        final List<Layer> layers = new ArrayList<>(List.of(more));
        layers.add(layer(files("wrap", WRAPPER)));
        final Map<String, String> environment =
                Map.of(RuntimeChoice.WRAPPER, "/opt/wrap", "EXTRA", extra);
        try (Box box =
                start(
                        runtime,
                        handler,
                        files,
                        1,
                        environment,
                        SandboxOptions.DEFAULTS.with(o -> o.layers = layers))) {
            assertEquals("yes 1", box.started().call("").word());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/opt/absent, does not exist",
        "/var/task/../../etc/passwd, does not exist",
        "/var/task/windows, save it with LF"
    })
    void shouldSayWhyAWrapperCannotRun(final String wrapper, final String reason)
            throws IOException {
        final StartProblem problem =
                start(
                                FunctionRuntime.PYTHON,
                                "f.h",
                                files("windows", "#!/bin/sh\r\n"),
                                1,
                                Map.of(RuntimeChoice.WRAPPER, wrapper),
                                SandboxOptions.DEFAULTS)
                        .problem();

        assertHas(problem.text(), "AWS_LAMBDA_EXEC_WRAPPER names " + wrapper, reason);
        assertTrue(problem.isFinal());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
        PYTHON | python              | .py | v = '%s'         | import a, b, c\\ndef h(e, x): return a.v + b.v + c.v
        NODE   | nodejs/node_modules | .js | exports.v = '%s' | exports.h = async () => ['./a', 'b', 'c'].map((m) => require(m).v).join('')
        RUBY   | ruby/lib            | .rb | $v << '%s'       | $v = []; %w[a b c].each { require _1 }; def h(**) $v.join end
        """)
    void shouldSearchTheCodeThenItsLayersThenTheDefaultLayer(
            final FunctionRuntime runtime,
            final String libraries,
            final String ending,
            final String module,
            final String source)
            throws IOException {
        final Path defaults =
                Files.createDirectories(
                        directory.resolve("default layers/" + runtime.family() + "/" + libraries));
        for (final String name : List.of("a", "b", "c")) {
            Files.writeString(defaults.resolve(name + ending), module.formatted(" default"));
        }
        final String inLayer = module.formatted(" layer");
        final Layer layer =
                layer(
                        files(
                                libraries + "/a" + ending,
                                inLayer,
                                libraries + "/b" + ending,
                                inLayer));
        final Map<String, byte[]> code =
                files(
                        "f" + ending,
                        source.translateEscapes(),
                        "a" + ending,
                        module.formatted("code"));

        try (Box box =
                start(
                        runtime,
                        "f.h",
                        code,
                        1,
                        Map.of(),
                        SandboxOptions.DEFAULTS.with(o -> o.layers = List.of(layer)))) {
            assertEquals("code layer default", box.started().call("").word());
        }
    }

    @Test
    void shouldRunTheExecutableThatAGoHandlerNamesOrTheBootstrapOfALayer() throws IOException {
        assumeTrue(Files.exists(Path.of("/usr/bin/python3")), "python3 is not installed");
        final byte[] program = resource("functions/go_like.py");
        try (Box box = start(FunctionRuntime.GO, "bin/main", Map.of("bin/main", program), 1)) {
            assertEquals("[1]", box.started().send("[1]").text());
        }
        final Layer layer = layer(Map.of("bootstrap", program));
        try (Box box =
                start(
                        FunctionRuntime.PROVIDED,
                        "",
                        files("a.txt", ""),
                        1,
                        Map.of(),
                        SandboxOptions.DEFAULTS.with(o -> o.layers = List.of(layer)))) {
            assertEquals("[2]", box.started().send("[2]").text());
        }
    }

    @Test
    void shouldLetAJarAtTheTopSeeThoseInLib() throws IOException {
        final String file = Wrapped.class.getName().replace('.', '/') + ".class";
        final String child = Child.class.getName().replace('.', '/') + ".class";
        final Map<String, byte[]> code =
                Map.of(
                        "app.jar",
                        zip(Map.of(child, resource(child))),
                        "lib/dep.jar",
                        zip(Map.of(file, resource(file))));
        try (Box box = start(FunctionRuntime.JAVA, Child.class.getName() + "::h", code, 1)) {
            assertEquals("null null", box.started().call("").word());
        }
    }

    /** A handler that needs a class from another jar. */
    public static final class Child {
        public String h() {
            return new Wrapped().h();
        }
    }

    private JsonNode describe(final Map<String, String> environment, final SandboxOptions options)
            throws IOException {
        final Map<String, byte[]> code = files("f.py", DESCRIBE, "lib/libown.so.1", "");
        try (Box box = start(FunctionRuntime.PYTHON, "f.h", code, 1, environment, options)) {
            return new ObjectMapper().readTree(box.started().call("").text());
        }
    }

    private static Map<String, byte[]> files(final String... namesAndTexts) {
        final Map<String, byte[]> files = new HashMap<>();
        for (int i = 0; i < namesAndTexts.length; i += 2) {
            files.put(namesAndTexts[i], namesAndTexts[i + 1].getBytes(UTF_8));
        }
        return files;
    }
}
