package io.berth.templates;

import java.nio.file.Path;
import java.util.List;

/** Where the code of a function or layer comes from. Reading a template does not open it. */
public sealed interface CodeSpec {
    /** Returns the line that names the code. */
    Position position();

    /**
     * A directory, zip, jar or single file.
     *
     * @param patterns for a directory, the Serverless Framework's glob patterns. All files start as
     *     included, a pattern with a leading {@code !} excludes, and the last match decides.
     * @param excludesDevDependencies whether npm's development dependencies are left out.
     * @param buildStep what the template expects to run before packing, such as {@code esbuild} or
     *     {@code serverless-webpack}, or empty.
     */
    record Local(
            Position position,
            Path path,
            List<String> patterns,
            boolean excludesDevDependencies,
            String buildStep)
            implements CodeSpec {}

    /** Source text in the template, which becomes one file such as {@code index.py}. */
    record Inline(Position position, String fileName, String text) implements CodeSpec {}
}
