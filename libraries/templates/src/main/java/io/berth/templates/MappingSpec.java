package io.berth.templates;

import io.berth.events.Mapping;
import io.berth.events.Target;

/** An event source mapping. */
public record MappingSpec(
        Position position,
        Target target,
        Mapping.Source source,
        Mapping.Batching batching,
        boolean enabled) {}
