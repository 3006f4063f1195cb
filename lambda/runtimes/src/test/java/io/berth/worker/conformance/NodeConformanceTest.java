package io.berth.worker.conformance;

import io.berth.testing.Program;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;

/**
 * The recordings are of the npm package aws-lambda-ric on Node 20: version 3.3.0 for nodejs20.x,
 * and 4.0.2 with one thread for nodejs24.x and for concurrent calls.
 */
@Tag("long")
@Tag("concurrent")
class NodeConformanceTest extends Conformance {
    /** A stack frame, as an element of a JSON array or as a line of text. */
    private static final Pattern FRAME =
            Pattern.compile(",\" {4}at [^\"]*\"|[\r\n] {4}at [^\r\n]*");

    private static final Pattern PLACE = Pattern.compile("/(var/task|opt)/[^:]*:\\d+");

    /** A file of the runtime in the list of modules that required a missing one. */
    private static final Pattern REQUIRER =
            Pattern.compile("\\\\n- /(?!var/task/)[^\"\\\\]*|,\"- /(?!var/task/)[^\"]*\"");

    NodeConformanceTest() {
        super(new Language("node", "nodejs20.x", "index.js", "index.handler"));
    }

    @Override
    void prepare(final Path bootstrap) {
        Program.require("node");
    }

    @Override
    List<String> command(final Path bootstrap, final String runtime) {
        return List.of("node", bootstrap.resolve("bootstrap.cjs").toString());
    }

    @Override
    Map<String, String> environment() {
        return Map.of("NODE_PATH", "$ROOT/opt/nodejs/node_modules:$ROOT/var/task");
    }

    /** Keeps only the function's own frames, without the name that V8 gives to each. */
    @Override
    String normalise(final String text) {
        return FRAME.matcher(REQUIRER.matcher(text).replaceAll(""))
                .replaceAll(NodeConformanceTest::shortened);
    }

    private static String shortened(final MatchResult frame) {
        final Matcher place = PLACE.matcher(frame.group());
        if (!place.find()) {
            return "";
        }
        final String form = frame.group().startsWith(",") ? ",\"at %s\"" : " at %s";
        return Matcher.quoteReplacement(form.formatted(place.group()));
    }
}
