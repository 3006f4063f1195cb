package io.berth.simulation;

import io.berth.wire.PayloadLimits;

/**
 * What a simulated call carries.
 *
 * @param payloadLength bytes; at least 16 where the result is not the shortest.
 * @param resultLength bytes, from 16. A function writes one of an odd length in parts.
 * @param isStream whether its caller reads the result as it comes.
 */
public record Transfer(int payloadLength, int resultLength, boolean isStream) {
    /** One message each way. */
    public static Transfer small(final int payloadLength) {
        return new Transfer(payloadLength, CallBytes.HEAD, false);
    }

    static Transfer any(final SimulationRandom random) {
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
