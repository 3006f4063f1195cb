package io.berth.front.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PathSegmentsTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "*", "/", "//", "/a", "/a/", "a/b", "/ab//c%2F/d/"})
    void shouldFindTheSameSegmentsAsSplitting(final String path) {
        final List<String> expected = List.of(path.split("/", -1));
        final PathSegments segments = new PathSegments(path);
        assertEquals(expected.size(), segments.size());
        for (int i = 0; i < expected.size(); i++) {
            assertEquals(expected.get(i), segments.get(i));
            assertEquals(expected.get(i).isEmpty(), segments.isEmpty(i));
            assertTrue(segments.is(i, expected.get(i)));
            assertEquals(expected.get(i).isEmpty(), segments.is(i, ""));
            assertFalse(segments.is(i, expected.get(i) + '/'));
            assertEquals(String.join("/", expected.subList(i, expected.size())), segments.from(i));
        }
        assertEquals("", segments.from(expected.size()));
    }
}
