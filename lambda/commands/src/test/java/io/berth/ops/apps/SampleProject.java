package io.berth.ops.apps;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/**
 * A generated project, with what a real builder made of it. {@code builders/README.md} among the
 * resources describes the fields.
 */
record SampleProject(
        String name,
        String peer,
        Map<String, String> traits,
        List<String> programs,
        String template,
        Map<String, String> files,
        Map<String, String> otherLocks,
        Map<String, Map<String, String>> result) {
    private static final String BINARY = "base64:";

    SampleProject {
        otherLocks = otherLocks == null ? Map.of() : otherLocks;
    }

    static List<SampleProject> all() throws IOException {
        return read("projects", SampleProject.class);
    }

    static <T> List<T> read(final String resource, final Class<T> type) throws IOException {
        try (InputStream in =
                new GZIPInputStream(
                        SampleProject.class.getResourceAsStream(
                                "/builders/" + resource + ".jsonl.gz"))) {
            return new ObjectMapper().readerFor(type).<T>readValues(in).readAll();
        }
    }

    static byte[] bytesOf(final String recorded) {
        return recorded.startsWith(BINARY)
                ? Base64.getDecoder().decode(recorded.substring(BINARY.length()))
                : recorded.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns whether the project has one of the values that the expression matches. */
    boolean has(final String trait, final String values) {
        return traits.getOrDefault(trait, "").matches(values);
    }

    @Override
    public String toString() {
        return name + ' ' + traits;
    }
}
