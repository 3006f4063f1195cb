package io.berth.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DowngradeTest {

    static Stream<StructureCheckTest.Case> everyMessage() {
        return GoldenVectorTest.everyMessageWithAVector();
    }

    /** A message that has grown keeps its former vector, which released peers read and write. */
    @ParameterizedTest
    @MethodSource("everyMessage")
    void shouldWriteExactlyTheBytesOfReleasedVersions(final StructureCheckTest.Case any)
            throws IOException {
        assertBytesOf(2, any);
        assertBytesOf(4, any);
        assertBytesOf(5, any);
    }

    private static void assertBytesOf(final int version, final StructureCheckTest.Case any)
            throws IOException {
        final Path directory = GoldenVectors.DIRECTORY.resolve("version-" + version);
        final Path newest =
                GoldenVectors.file(GoldenVectors.DIRECTORY, any.schema(), any.message());
        final Path former = GoldenVectors.file(directory, any.schema(), any.message());
        final UnsafeBuffer unchanged = new UnsafeBuffer(GoldenVectors.bytes(newest));
        final byte[] expected;
        final Map<String, String> values = GoldenVectors.values(newest);
        if (any.check().layout(any.message().id(), version) == null) {
            expected = new byte[0];
        } else if (Downgrade.versionOf(unchanged) <= version) {
            expected = unchanged.byteArray();
        } else {
            assertTrue(Files.exists(former), "the former vector belongs in " + former);
            values.putAll(GoldenVectors.values(former));
            expected = GoldenVectors.bytes(former);
        }
        final byte[] message = GoldenVectors.encode(any.schema(), any.message(), values);

        final int length =
                new Downgrade(any.check()).to(version, new UnsafeBuffer(message), message.length);

        assertArrayEquals(expected, Arrays.copyOf(message, length));
    }

    @ParameterizedTest
    @MethodSource("everyMessage")
    void shouldLeaveASoundMessageOrNoneForEachVersion(final StructureCheckTest.Case any)
            throws IOException {
        final Path file = GoldenVectors.file(GoldenVectors.DIRECTORY, any.schema(), any.message());
        for (int version = 1; version <= 4; version++) {
            final UnsafeBuffer message = new UnsafeBuffer(GoldenVectors.bytes(file));

            final int length = new Downgrade(any.check()).to(version, message, message.capacity());

            assertEquals(any.check().layout(any.message().id(), version) == null, length == 0);
            if (length > 0) {
                assertEquals(StructureCheck.OK, any.check().check(message, 0, length, version));
            }
        }
    }
}
