package io.berth.placement.message;

import io.berth.placement.PlacementOutput;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.state.StateDigest;

/** Adds every output, its kind and its values, to the rolling digest (rule 37) and passes it on. */
public final class DigestingOutput implements PlacementOutput {
    private static final long FIRST_KIND = EgressMessage.FIRST_KIND;

    private final PlacementOutput output;
    private final StateDigest digest;
    private final FeatureLevel level;

    public DigestingOutput(
            final PlacementOutput output, final StateDigest digest, final FeatureLevel level) {
        this.level = level;
        this.output = output;
        this.digest = digest;
    }

    @Override
    public void scheduleTimer(final long timerId, final long delayNs) {
        digest.add(FIRST_KIND + 1).add(timerId).add(delayNs);
        output.scheduleTimer(timerId, delayNs);
    }

    @Override
    public void closeSession(final long sessionId) {
        digest.add(FIRST_KIND + 2).add(sessionId);
        output.closeSession(sessionId);
    }

    @Override
    public void digestMarked(
            final long entries, final long rollingDigest, final long structuralDigest) {
        digest.add(FIRST_KIND + 3).add(entries).add(rollingDigest).add(structuralDigest);
        output.digestMarked(entries, rollingDigest, structuralDigest);
    }

    @Override
    public void send(final EgressMessage message) {
        message.level = level.inForce();
        message.addTo(digest);
        output.send(message);
    }

    @Override
    public void startProblem(final long functionId, final int functionVersion, final String text) {
        output.startProblem(functionId, functionVersion, text);
    }

    @Override
    public void routesChanged(final long functionId) {
        output.routesChanged(functionId);
    }
}
