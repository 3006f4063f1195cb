package io.berth.proof.links;

import java.time.Duration;

/**
 * How long a comparison in turns takes.
 *
 * @param length the length of a turn, in whole seconds.
 * @param warmUp how long each cluster gets calls before it counts as warm.
 */
public record Turns(int rounds, Duration length, Duration warmUp) {
    int seconds() {
        return (int) length.toSeconds();
    }

    /** Returns the number of rounds that fill the warm-up. */
    int inWarmUp() {
        return (int) Math.max(1, warmUp.dividedBy(length));
    }
}
