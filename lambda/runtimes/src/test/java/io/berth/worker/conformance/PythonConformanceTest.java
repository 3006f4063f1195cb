package io.berth.worker.conformance;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.berth.testing.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;

/**
 * Compares Berth's bootstrap for Python with AWS's client 4.0.1. The recordings are from the Python
 * version that each case names, with Lambda's search path and a line for each frame of its log.
 */
@Tag("long")
@Tag("concurrent")
class PythonConformanceTest extends Conformance {
    /** Makes an empty virtual environment, as the host's packages may import modules at start. */
    private static final String PREPARE =
            """
            import compileall, sys, venv
            assert compileall.compile_dir(sys.argv[1], quiet=1)
            venv.create(sys.argv[1] + "-python", symlinks=True)
            if sys.version_info >= (3, 11): print(sys.argv[1] + "-python/bin/python")
            """;

    private static final String NOT_THE_FUNCTION = "(?!/var/task/|/opt/)";
    private static final Pattern FOREIGN_FRAME_IN_JSON =
            Pattern.compile("\"  File \\\\\"" + NOT_THE_FUNCTION + "(?:[^\"\\\\]|\\\\.)*+\"(, )?");
    private static final Pattern FOREIGN_FRAME_IN_TEXT =
            Pattern.compile("(?m)^\\h{2}File \"" + NOT_THE_FUNCTION + ".*\n(\\h{4}.*\n)*");

    /** The advice on runtime updates that AWS's client logs when a start fails. */
    private static final Pattern ADVICE = Pattern.compile("(?md)^.*LAMBDA_WARNING.*\n");

    private String python;

    PythonConformanceTest() {
        super(new Language("python", "python3.12", "app.py", "app.handler"));
    }

    @Override
    void prepare(final Path bootstrap) throws Exception {
        Program.require("python3");
        python = Program.of("python3 -IS -c", PREPARE, bootstrap).mergingStreams().ok().strip();
        assumeFalse(python.isEmpty(), "the cases need Python 3.11 or newer");
    }

    @Override
    List<String> command(final Path bootstrap, final String runtime) {
        return List.of(python, "-Bs", bootstrap.resolve("bootstrap.py").toString());
    }

    @Override
    Map<String, String> environment() {
        return Map.of("_BERTH_PATHS", "$ROOT/opt/python/lib/site-packages:$ROOT/opt/python");
    }

    @Override
    String normalise(final String text) {
        String rest = text;
        for (final Pattern each : List.of(FOREIGN_FRAME_IN_JSON, FOREIGN_FRAME_IN_TEXT, ADVICE)) {
            rest = each.matcher(rest).replaceAll("");
        }
        return rest.replace("\\n\", ]", "\\n\"]");
    }
}
