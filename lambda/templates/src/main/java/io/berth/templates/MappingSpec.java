package io.berth.templates;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.berth.document.Position;
import io.berth.events.Mapping;
import io.berth.events.Target;
import java.util.List;

/** An event source mapping. */
public record MappingSpec(
        Position position,
        Target target,
        Mapping.Source source,
        Mapping.Batching batching,
        boolean enabled,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> filters) {
    /** A stored release omits the filters if there are none. */
    public MappingSpec {
        filters = filters == null ? List.of() : List.copyOf(filters);
    }
}
