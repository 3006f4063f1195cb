package io.berth.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The index in docs/internals/protocol has every message of both schemas, with its number. */
class MessageIndexTest {
    private static final Path INDEX = Path.of("../docs/internals/protocol/README.md");
    private static final Pattern ENTRY = Pattern.compile("(?m)^\\| (\\d+) \\| \\[(\\w+)]");

    @Test
    void shouldHaveAnEntryForEveryMessage() throws IOException {
        final Set<String> messages =
                Stream.of("protocol", "payload")
                        .flatMap(schema -> SchemaModel.load(schema).messages().stream())
                        .map(message -> message.id() + " " + message.name())
                        .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(
                messages,
                ENTRY.matcher(Files.readString(INDEX))
                        .results()
                        .map(entry -> entry.group(1) + " " + entry.group(2))
                        .collect(Collectors.toCollection(TreeSet::new)));
    }
}
