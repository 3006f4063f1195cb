package io.berth.templates;

import java.util.List;

/** A layer that the template defines. A deployment publishes a version if its content is new. */
public record LayerSpec(
        Position position, String name, CodeSpec code, String description, List<String> runtimes) {
    LayerSpec withCode(final CodeSpec other) {
        return new LayerSpec(position, name, other, description, runtimes);
    }
}
