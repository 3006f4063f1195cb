package io.berth.events.sources;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A message between a member and its poller process. Both run the same jars, so the format has no
 * versions.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
@JsonSubTypes({
    @JsonSubTypes.Type(PollerMessage.Setup.class),
    @JsonSubTypes.Type(PollerMessage.Assign.class),
    @JsonSubTypes.Type(PollerMessage.Status.class),
    @JsonSubTypes.Type(PollerMessage.Warning.class),
    @JsonSubTypes.Type(PollerMessage.AskCapacity.class),
    @JsonSubTypes.Type(PollerMessage.Capacity.class),
    @JsonSubTypes.Type(PollerMessage.Run.class),
    @JsonSubTypes.Type(PollerMessage.Ran.class),
    @JsonSubTypes.Type(PollerMessage.Keep.class),
    @JsonSubTypes.Type(PollerMessage.Kept.class),
    @JsonSubTypes.Type(PollerMessage.AskLoops.class),
    @JsonSubTypes.Type(PollerMessage.Loops.class)
})
sealed interface PollerMessage {
    /**
     * The member's system properties. They may hold passwords, so they stay off the command line.
     */
    record Setup(Map<String, String> properties) implements PollerMessage {}

    /** All mappings of the process. Without any, it exits once its last batches have ended. */
    record Assign(
            long revision,
            List<Mapping> mappings,
            List<Broker> brokers,
            boolean paused,
            int sharePercent)
            implements PollerMessage {
        /** Returns the broker from which the mapping should read now. */
        Optional<Broker> brokerOf(final Mapping mapping) {
            return mapping.enabled() && !paused
                    ? Broker.ofMapping(brokers, mapping).filter(broker -> !broker.hasSealedLogin())
                    : Optional.empty();
        }
    }

    /**
     * The pollers' progress under that revision of {@link Assign}. It also serves as a heartbeat.
     */
    record Status(long revision, List<Progress> pollers) implements PollerMessage {}

    /** A part of {@link Status}, with the values of {@link io.berth.events.MappingInfo}. */
    record Progress(
            MappingKey key,
            boolean polling,
            String problem,
            long processed,
            long failed,
            boolean exceededMemory) {}

    record Warning(String line) implements PollerMessage {}

    record AskCapacity(Target target) implements PollerMessage {}

    record Capacity(Target target, FunctionCapacity capacity) implements PollerMessage {}

    record Run(long id, Target target, byte[] payload, String traceId) implements PollerMessage {}

    record Ran(long id, RunResult result) implements PollerMessage {}

    record Keep(long id, Command.KeepFailed record) implements PollerMessage {}

    record Kept(long id, Outcome outcome) implements PollerMessage {}

    record AskLoops(long id, Target target) implements PollerMessage {}

    record Loops(long id, boolean stopped) implements PollerMessage {}
}
