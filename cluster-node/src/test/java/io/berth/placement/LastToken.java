package io.berth.placement;

import io.berth.placement.message.ClientMessages.Placed;
import io.berth.placement.message.EgressMessage;

/** Remembers the token of the last placement and allocates nothing. */
class LastToken implements PlacementOutput {
    long token;

    PlacementOutput asOutput() {
        return this;
    }

    @Override
    public void scheduleTimer(final long timerId, final long delayNs) {}

    @Override
    public void closeSession(final long sessionId) {}

    @Override
    public void digestMarked(
            final long entries, final long rollingDigest, final long structuralDigest) {}

    @Override
    public void send(final EgressMessage message) {
        if (message instanceof Placed placed) {
            token = placed.token;
        }
    }
}
