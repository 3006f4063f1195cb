package io.berth.templates;

import io.berth.document.Position;
import java.nio.file.Path;
import java.util.List;

/** Where the code of a function or layer comes from. Reading a template does not open it. */
public sealed interface CodeSpec {
    /** Returns the line that names the code. */
    Position position();

    /**
     * A directory, zip, jar or single file.
     *
     * @param rules the Serverless Framework's rules for a directory, or null to pack it whole.
     */
    record Local(Position position, Path path, Rules rules, BuildSettings build)
            implements CodeSpec {}

    /**
     * The settings in {@code package}. A leading {@code !} reverses a pattern of either list.
     *
     * @param excludes the framework's own exclusions, and {@code exclude}.
     * @param patterns {@code include} and {@code patterns}.
     * @param npmRoot the directory whose development dependencies are left out, or null to keep
     *     them.
     */
    record Rules(List<String> excludes, List<String> patterns, Path npmRoot) {}

    /** Source text in the template, which becomes one file such as {@code index.py}. */
    record Inline(Position position, String fileName, String text) implements CodeSpec {}

    /**
     * A container image, which is in a registry unless it has a Dockerfile or an archive.
     *
     * @param uri its name in the registry, or else the name under which it is shown.
     * @param architecture the one that the template asks for, or empty.
     * @param dockerfile null unless the image is to be built.
     * @param archive null unless the image is a local archive or OCI layout.
     */
    record Image(
            Position position, String uri, String architecture, Dockerfile dockerfile, Path archive)
            implements CodeSpec {}

    /** The build of an image. {@code options} are those of {@code docker build}. */
    record Dockerfile(Path context, Path file, List<String> options) {}
}
