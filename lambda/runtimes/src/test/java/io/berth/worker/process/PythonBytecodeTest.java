package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.manifest.FunctionRuntime;
import io.berth.worker.sandbox.HostDriver.Box;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Python code without bytecode, which the worker compiles in the background. */
@Tag("long")
@Tag("concurrent")
class PythonBytecodeTest extends RealProcesses {
    /** Imports two modules again, and returns those that Python had to compile. */
    private static final String HANDLER =
            """
            import importlib, os, sys
            import lib.large, lib.tests.skipped
            compiled = []
            sys.addaudithook(lambda event, args: event == "compile" and compiled.append(args[1]))
            def handler(event, context):
                compiled.clear()
                importlib.reload(lib.large)
                importlib.reload(lib.tests.skipped)
                return " ".join(map(os.path.basename, compiled))
            """;

    @Test
    void shouldCompileTheCodeWithoutRunningIt() throws IOException {
        final Map<String, byte[]> files =
                Map.of(
                        "app.py", HANDLER.getBytes(UTF_8),
                        "broken.py", "def (".getBytes(UTF_8),
                        "noisy.py", "print(1 is 1); raise SystemExit(1)".getBytes(UTF_8),
                        "struct.py", "raise SystemExit(1)".getBytes(UTF_8),
                        "lib/large.py", "# padding\n".repeat(7_000).getBytes(UTF_8),
                        "lib/tests/skipped.py", new byte[0]);

        try (Box box = start(FunctionRuntime.PYTHON, "app.handler", files, 1).started()) {
            driver.await(() -> box.call("").word().equals("skipped.py"));
        }
    }
}
