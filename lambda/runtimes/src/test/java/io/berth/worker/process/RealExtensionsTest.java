package io.berth.worker.process;

import static io.berth.testing.Texts.assertHas;
import static io.berth.worker.sandbox.HostDriver.TAIL;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Layer;
import io.berth.manifest.SandboxOptions;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Extensions from a layer, in a real sandbox. */
@Tag("long")
class RealExtensionsTest extends RealProcesses {
    private Box startWith(final Map<String, byte[]> files) throws IOException {
        final Layer layer = layer(files);
        final byte[] source =
                "def h(event, context): print('hello', event); return 1".getBytes(UTF_8);
        return start(
                FunctionRuntime.PYTHON,
                "f.h",
                Map.of("f.py", source),
                1,
                Map.of(),
                SandboxOptions.DEFAULTS.with(draft -> draft.layers = List.of(layer)));
    }

    @Test
    void shouldSendAnExtensionItsEventsAndTheFunctionsOutput() throws IOException {
        assumeTrue(
                processes.launcher().layersPath(Path.of("/layers")).equals("/opt"),
                "bubblewrap does not run here");
        try (Box box = startWith(Map.of("extensions/agent", resource("functions/agent.py")))) {
            assertEquals("1", box.started().call(0, "Ada", TAIL).text());
            awaitLogged("agent got: the-id");
            awaitLogged("agent read: hello Ada");
        }
        awaitLogged("agent got: spindown");
    }

    @Test
    void shouldExplainAnExtensionThatCannotRunAndRefuseTooMany() throws IOException {
        final Map<String, byte[]> files = new HashMap<>();
        files.put("extensions/broken", "#!/absent\n".getBytes(UTF_8));
        assertHas(
                startWith(files).problem().text(),
                "Extension.LaunchError: Extension broken exited");

        for (int i = 0; i < 10; i++) {
            files.put("extensions/" + i, new byte[1]);
        }
        assertHas(
                startWith(files).problem().text(),
                "Extension.TooManyExtensions: /opt/extensions has 11 files");

        for (int i = 10; i < 100; i++) {
            files.put("extensions/" + i, new byte[1]);
        }
        assertHas(startWith(files).problem().text(), "/extensions has more than 100 files");
    }
}
