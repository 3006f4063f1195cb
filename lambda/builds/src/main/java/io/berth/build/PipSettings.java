package io.berth.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Gives uv the indexes of pip, because it would otherwise turn to the public one in their place.
 */
final class PipSettings {
    private static final List<String> NAMES = List.of("INDEX_URL", "EXTRA_INDEX_URL", "FIND_LINKS");

    private PipSettings() {}

    /**
     * Returns uv's variables for those of pip, or else for {@code pip.conf}.
     *
     * @param hasOwnIndex whether the project names an index for uv, which no file must override.
     */
    static Map<String, String> forUv(
            final Map<String, String> environment, final boolean hasOwnIndex) throws IOException {
        final Path home = Path.of(environment.getOrDefault("HOME", "/"));
        final Path config = home.resolve(environment.getOrDefault("XDG_CONFIG_HOME", ".config"));
        final boolean readsFiles =
                !hasOwnIndex
                        && !PythonProject.hasIndexVariable(environment)
                        && !Files.exists(config.resolve("uv/uv.toml"))
                        && !environment.getOrDefault("PIP_CONFIG_FILE", "").equals("/dev/null");
        final StringBuilder text = new StringBuilder();
        // As for pip, a later file overrides an earlier one.
        for (final Path file :
                List.of(
                        Path.of("/etc/xdg/pip/pip.conf"),
                        Path.of("/etc/pip.conf"),
                        home.resolve(".pip/pip.conf"),
                        home.resolve("Library/Application Support/pip/pip.conf"),
                        config.resolve("pip/pip.conf"),
                        Path.of(environment.getOrDefault("VIRTUAL_ENV", "/dev/null"), "pip.conf"),
                        Path.of(environment.getOrDefault("PIP_CONFIG_FILE", "")))) {
            if (readsFiles && Files.isReadable(file)) {
                text.append(SourceIndex.text(file)).append('\n');
            }
        }
        final Map<String, String> variables = new HashMap<>();
        for (final String name : NAMES) {
            Optional.ofNullable(environment.get("PIP_" + name))
                    .or(() -> lastValueOf(name, text))
                    .map(
                            value ->
                                    value.strip()
                                            .replaceAll("\\s+", name.endsWith("LINKS") ? "," : " "))
                    .ifPresent(value -> variables.put("UV_" + name, value));
        }
        if (environment.getOrDefault("PIP_NO_INDEX", "").matches("(?i)1|true|yes|on")) {
            variables.put("UV_OFFLINE", "1");
        }
        return variables;
    }

    /** A value continues on indented lines. */
    private static Optional<String> lastValueOf(final String name, final CharSequence text) {
        final String value = "(.*+(?:\\R\\h++(?![\\w-]++\\h*+=).*+)*+)";
        return Pattern.compile("(?im)^\\h*+" + name.replace("_", "[-_]") + "\\h*+[=:]" + value)
                .matcher(text)
                .results()
                .map(found -> found.group(1).replaceAll("\\h[#;].*|[\"'\\h]", " "))
                .reduce((first, second) -> second);
    }
}
