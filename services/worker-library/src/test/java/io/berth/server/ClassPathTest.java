package io.berth.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.testing.LibraryJars;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a project gets with the library. WorkerLibraryTest shows that this is enough. */
class ClassPathTest {
    private static final String OF_TESTS =
            "test-classes|support|junit-.*|opentest4j|apiguardian-api|jspecify";

    @Test
    void shouldBringOnlyTheListedJars() {
        assertEquals(
                LibraryJars.names(),
                LibraryJars.testClassPath()
                        .map(LibraryJars::nameOf)
                        .filter(name -> !name.matches(OF_TESTS))
                        .sorted()
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"io.netty.channel.Channel", "io.berth.isolation.Launcher"})
    void shouldHaveNeitherNettyNorTheIsolationTools(final String name) {
        assertThrows(ClassNotFoundException.class, () -> Class.forName(name));
    }
}
