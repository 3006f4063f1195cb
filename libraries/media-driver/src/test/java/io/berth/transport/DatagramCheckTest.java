package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import java.nio.ByteOrder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatagramCheckTest {
    private static final int LENGTH = 192;

    /** Messages of 40 and 96 bytes, and the header of padding. */
    private static UnsafeBuffer datagram() {
        final UnsafeBuffer datagram = new UnsafeBuffer(new byte[LENGTH]);
        final int[][] frames = {{0, 40, 1}, {64, 96, 1}, {160, 4000, 0}};
        for (final int[] frame : frames) {
            final DataHeaderFlyweight header = new DataHeaderFlyweight();
            header.wrap(datagram, frame[0], DataHeaderFlyweight.HEADER_LENGTH);
            header.termOffset(1024 + frame[0]).headerType(frame[2]).frameLength(frame[1]);
        }
        return datagram;
    }

    @Test
    void shouldAcceptMessagesPaddingAndHeartbeats() {
        final UnsafeBuffer datagram = datagram();
        assertTrue(DatagramCheck.isWellFormed(datagram, LENGTH));
        assertTrue(DatagramCheck.isWellFormed(datagram, 64));

        datagram.putInt(0, 0);

        assertTrue(DatagramCheck.isWellFormed(datagram, DataHeaderFlyweight.HEADER_LENGTH));
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "0, 0, an empty frame before others", "64, -96, a negative length",
                "64, 129, a frame beyond the datagram",
        "64, 2147483647, a length that overflows", "8, -32, a negative offset",
                "8, 1025, an unaligned offset",
        "72, 2048, a frame of another offset", "68, 327680, a frame of another type",
                "68, 0, padding before a frame",
        "160, 2147483647, padding beyond any term"
    })
    void shouldRefuse(final int at, final int value, final String what) {
        final UnsafeBuffer datagram = datagram();
        datagram.putInt(at, value, ByteOrder.LITTLE_ENDIAN);

        assertFalse(DatagramCheck.isWellFormed(datagram, LENGTH), what);
    }

    @Test
    void shouldRefuseEveryCutWithinAFrameAndReadNothingBeyondIt() {
        for (int length = 8; length < LENGTH; length++) {
            final UnsafeBuffer cut = new UnsafeBuffer(datagram(), 0, length);

            assertEquals(
                    length == 64 || length == 160,
                    DatagramCheck.isWellFormed(cut, length),
                    "length " + length);
        }
    }
}
