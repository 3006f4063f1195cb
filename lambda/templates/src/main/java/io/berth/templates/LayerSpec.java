package io.berth.templates;

import io.berth.document.Position;
import java.util.List;

/**
 * A layer that the template defines. A deployment publishes a version if its content is new.
 *
 * @param isRetained whether the versions that its application no longer has are kept.
 */
public record LayerSpec(
        Position position,
        String name,
        CodeSpec code,
        String description,
        List<String> runtimes,
        boolean isRetained) {
    LayerSpec withCode(final CodeSpec other) {
        return new LayerSpec(position, name, other, description, runtimes, isRetained);
    }
}
