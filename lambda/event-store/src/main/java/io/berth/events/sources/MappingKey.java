package io.berth.events.sources;

import io.berth.events.Mapping;
import java.util.UUID;

/** Names a mapping, whose ID is unique only within its tenant. */
record MappingKey(String tenant, UUID id) {
    static MappingKey of(final Mapping mapping) {
        return new MappingKey(mapping.target().tenant(), mapping.id());
    }

    @Override
    public String toString() {
        return "mapping " + id + " of tenant " + tenant;
    }
}
