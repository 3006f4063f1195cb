package io.berth.worker.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeapOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "'', -Xms100m -Xmx400m",
        "-Xmn16m, -Xms100m -Xmx400m",
        "-Da=b -Xms64m, -Xmx400m",
        "-Xms8m -Xmx64m, ''",
        "-XX:MaxHeapSize=64m, ''"
    })
    void shouldBoundTheHeapUnlessTheFunctionDoes(final String given, final String added) {
        assertEquals(added, String.join(" ", JavaRuntime.heapOptions(given, 400)));
    }
}
