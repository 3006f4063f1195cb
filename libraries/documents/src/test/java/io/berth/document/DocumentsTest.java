package io.berth.document;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class DocumentsTest {
    private static final String YAML = "a:\n  - é\n  - 1.0\nb: !GetAtt X.Y.Z\nc: |\n  one\n  two\n";
    private static final String JSON =
            "{\"a\":[\"é\",1.0],\"b\":{\"Fn::GetAtt\":[\"X\",\"Y.Z\"]},\"c\":\"one\\ntwo\\n\"}";

    @TempDir Path directory;

    private static Node parse(final String text) {
        return Documents.parse(Path.of("t.yaml"), text);
    }

    private static String error(final String text) {
        return assertThrows(DocumentException.class, () -> parse(text)).getMessage();
    }

    private Node load(final byte[] bytes) throws IOException {
        return Documents.load(Files.write(directory.resolve("t.yaml"), bytes));
    }

    @Test
    void shouldGiveTheSameTreeHoweverTheFileIsSaved() throws IOException {
        for (final byte[] saved :
                List.of(
                        YAML.getBytes(UTF_8),
                        ("\uFEFF---\n" + YAML + "---\n").replace("\n", "\r\n").getBytes(UTF_8),
                        YAML.getBytes(UTF_16),
                        ("// A comment\n" + JSON.replace("]", ",]")).getBytes(UTF_8),
                        ("\uFEFF" + YAML).getBytes(UTF_16LE),
                        ("\uFEFF" + JSON.replace(",", ",\r\n\t")).getBytes(UTF_8))) {
            assertEquals(JSON, load(saved).toString());
        }
    }

    @Test
    void shouldReadCloudFormationAsYaml11() {
        assertEquals(
                List.of(
                        "2010-09-09 1.1 2.0 8 089 1000 750 1e3 false true y no on 31 true"
                                .split(" ")),
                parse(
                                "[2010-09-09, 1.10, 2.0, 010, 089, 1_000, 12:30, 1e3, no, ON, y, 'no', !!str on, 0x1F, True]")
                        .items()
                        .stream()
                        .map(Node::text)
                        .toList());
    }

    @Test
    void shouldMergeAnchorsBelowOwnKeys() {
        assertEquals(
                "{\"y\":3,\"x\":1}",
                parse("a: &a {x: 1, y: 2}\nb:\n  y: 3\n  <<: *a\n").get("b").toString());
    }

    @Test
    void shouldNameLineAndCause() throws IOException {
        assertEquals(
                "t.yaml:3: the key 'a' is already set in line 1: remove one of them",
                error("a: 1\nb: 2\na: 3"));
        assertEquals("t.yaml:2: YAML does not allow a tab here: use spaces", error("a:\n\tb: 1"));
        assertEquals(
                "t.yaml:1: YAML does not allow a no-break space (U+00A0) here: use a plain space",
                error("a:\u00A01\nb: 2"));
        assertEquals(error("a:\u00A01\nb: 2"), error("'Fn::Sub':\u00A0x\nb: 2"));
        assertEquals(
                "t.yaml:1: a must be a map of keys and values, not 'b:\u00A01', which has a no-break space (U+00A0): use a plain space",
                assertThrows(
                                DocumentException.class,
                                () -> parse("a:\n  b:\u00A01").get("a").entries())
                        .getMessage());
        assertEquals(
                "t.yaml:2: YAML does not allow the character U+0001: remove it",
                error("a: 1\nb: \u0001"));
        assertTrue(
                error("a: &a [*a]")
                        .startsWith("t.yaml:1: no value before this line has the anchor &a"));
        assertEquals(
                "t.yaml:2: b must be a whole number, not 'x'",
                assertThrows(DocumentException.class, () -> parse("a: 1\nb: x").get("b").integer())
                        .getMessage());
        assertTrue(
                assertThrows(
                                DocumentException.class,
                                () -> load("a: 1\nb: é\n".getBytes(ISO_8859_1)))
                        .getMessage()
                        .endsWith(":2: this is not text in UTF-8: save the file as UTF-8"));
    }

    @Test
    @Timeout(20)
    void shouldRefuseWhatExceedsALimit() {
        final StringBuilder aliases = new StringBuilder("a0: &a0 [x, x]\n");
        for (int i = 1; i < 60; i++) {
            aliases.append("a%d: &a%d [*a%d, *a%d]\n".formatted(i, i, i - 1, i - 1));
        }
        assertTrue(error(aliases.toString()).contains("more than 500000 values"));
        assertEquals(
                "t.yaml:1: values are nested more than 100 levels deep",
                error("[".repeat(100_000)));
        assertTrue(
                assertThrows(DocumentException.class, () -> load(new byte[(4 << 20) + 1]))
                        .getMessage()
                        .endsWith("larger than the limit of 4 MiB"));
    }
}
