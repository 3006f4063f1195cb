package io.berth.worker.protocol;

import io.berth.schemas.payload.RunDecoder;

/** Verifies that a placement was certified by the balancer (rule 39). */
@FunctionalInterface
public interface PlacementVerifier {
    /**
     * @return whether the Run's MAC is valid for one of this worker's keys. Must not throw.
     */
    boolean verify(RunDecoder run);
}
