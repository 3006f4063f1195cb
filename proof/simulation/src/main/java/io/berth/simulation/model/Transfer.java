package io.berth.simulation.model;

import io.berth.wire.PayloadLimits;

/**
 * The payload and result sizes of a simulated call.
 *
 * @param payloadLength in bytes; at least 16, unless the result has the minimum length.
 * @param resultLength in bytes, at least 16. A result of odd length is written in parts.
 * @param isStream whether the caller reads the result as a stream.
 */
public record Transfer(int payloadLength, int resultLength, boolean isStream) {
    /** Returns a transfer with the smallest result, which is not streamed. */
    public static Transfer small(final int payloadLength) {
        return new Transfer(payloadLength, CallBytes.HEAD, false);
    }

    public static Transfer any(final SimulationRandom random) {
        return new Transfer(length(random), length(random), random.perMille(500));
    }

    private static int length(final SimulationRandom random) {
        return switch (random.below(6)) {
            case 0, 1 -> CallBytes.HEAD + random.below(100);
            case 2, 3 -> PayloadLimits.INLINE + random.below(3);
            case 4 -> 5 * PayloadLimits.CHUNK;
            default -> (int) random.between(PayloadLimits.INLINE, 2 * PayloadLimits.WINDOW);
        };
    }
}
