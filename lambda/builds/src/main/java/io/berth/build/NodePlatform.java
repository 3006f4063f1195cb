package io.berth.build;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.code.RuntimeLabels;
import java.util.List;
import java.util.Map;

/** The workers' platform, in the words of {@code package.json}. */
record NodePlatform(String processor) {
    static NodePlatform of(final String architecture) {
        final String processor = architecture.equals(RuntimeLabels.ARM) ? "arm64" : "x64";
        return new NodePlatform(architecture.isEmpty() ? "" : processor);
    }

    /** Returns whether the packages are tools, which run on this machine and not on workers. */
    boolean isOwn() {
        return processor.isEmpty();
    }

    /** Returns the values of the fields {@code os}, {@code cpu} and {@code libc}. */
    Map<String, String> fields() {
        return isOwn() ? Map.of() : Map.of("os", "linux", "cpu", processor, "libc", "glibc");
    }

    /** Returns whether a package with this manifest, or this entry of npm's lock, can run. */
    boolean suits(final JsonNode manifest) {
        return fields().entrySet().stream()
                .allMatch(field -> allows(manifest.path(field.getKey()), field.getValue()));
    }

    private static boolean allows(final JsonNode field, final String value) {
        final List<String> listed =
                field.isTextual()
                        ? List.of(field.asText())
                        : field.valueStream().map(JsonNode::asText).toList();
        return !listed.contains('!' + value)
                && (listed.contains(value)
                        || listed.contains("any")
                        || listed.stream().allMatch(one -> one.startsWith("!")));
    }
}
