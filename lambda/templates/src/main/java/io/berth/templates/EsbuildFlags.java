package io.berth.templates;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Turns the settings of esbuild in a template into the flags of its command. */
public final class EsbuildFlags {
    private static final Set<String> SEPARATED_BY_COMMAS =
            Set.of("target", "main-fields", "conditions", "resolve-extensions", "drop-labels");

    /** Berth decides where the results go, and a build must end. */
    private static final Set<String> IGNORED =
            Set.of("platform", "outdir", "outfile", "watch", "serve", "servedir", "write");

    private EsbuildFlags() {}

    /** Returns the flags for a setting such as {@code KeepNames} or {@code keepNames}. */
    public static List<String> of(final String key, final JsonNode value) {
        final String name =
                key.replaceAll("(?<=[a-z])(?=[A-Z])|_", "-").toLowerCase(Locale.ROOT).strip();
        final String flag = "--" + name;
        if (IGNORED.contains(name) || value.isNull() || value.isMissingNode()) {
            return List.of();
        }
        if (value.isObject()) {
            return value.propertyStream()
                    .map(one -> flag + ':' + one.getKey() + '=' + one.getValue().asText())
                    .toList();
        }
        if (value.isArray()) {
            return SEPARATED_BY_COMMAS.contains(name)
                    ? List.of(
                            value.valueStream()
                                    .map(JsonNode::asText)
                                    .collect(Collectors.joining(",", flag + '=', "")))
                    : value.valueStream().map(item -> flag + ':' + item.asText()).toList();
        }
        return switch (value.asText().toLowerCase(Locale.ROOT)) {
            case "true" -> List.of(name.equals("tree-shaking") ? flag + "=true" : flag);
            case "false" ->
                    name.matches("tree-shaking|bundle|sources-content")
                            ? List.of(flag + "=false")
                            : List.of();
            default -> List.of(flag + (name.equals("external") ? ':' : '=') + value.asText());
        };
    }
}
