package io.berth.events.state;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.berth.events.Broker;
import io.berth.events.InvokeConfig;
import io.berth.events.Mapping;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Schedule;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.events.usage.UsageReport;
import java.util.List;
import java.util.UUID;

/** A change of the event store. The simple names of these records are part of the log's format. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
@JsonSubTypes({
    @JsonSubTypes.Type(Command.TakeOver.class),
    @JsonSubTypes.Type(Command.Accept.class),
    @JsonSubTypes.Type(Command.Begin.class),
    @JsonSubTypes.Type(Command.Resume.class),
    @JsonSubTypes.Type(Command.End.class),
    @JsonSubTypes.Type(Command.Replay.class),
    @JsonSubTypes.Type(Command.Cancel.class),
    @JsonSubTypes.Type(Command.Sweep.class),
    @JsonSubTypes.Type(Command.Pause.class),
    @JsonSubTypes.Type(Command.PauseStore.class),
    @JsonSubTypes.Type(Command.SetLimits.class),
    @JsonSubTypes.Type(Command.PutConfig.class),
    @JsonSubTypes.Type(Command.DeleteConfig.class),
    @JsonSubTypes.Type(Command.PutSchedule.class),
    @JsonSubTypes.Type(Command.DeleteSchedule.class),
    @JsonSubTypes.Type(Command.Fire.class),
    @JsonSubTypes.Type(Command.SetDeadLetter.class),
    @JsonSubTypes.Type(Command.PutBroker.class),
    @JsonSubTypes.Type(Command.DeleteBroker.class),
    @JsonSubTypes.Type(Command.PutMapping.class),
    @JsonSubTypes.Type(Command.DeleteMapping.class),
    @JsonSubTypes.Type(Command.KeepFailed.class),
    @JsonSubTypes.Type(Command.ReportUsage.class),
    @JsonSubTypes.Type(Command.AddUsage.class)
})
public sealed interface Command {
    Outcome applyTo(EventMachine machine);

    /** Returns an upper bound on the encoded size of the payload or document in the command. */
    default int bulkBytes() {
        return 0;
    }

    /** Returns whether the leader must look at its event source mappings again afterwards. */
    default boolean affectsSources() {
        return this instanceof PutBroker
                || this instanceof DeleteBroker
                || this instanceof PutMapping
                || this instanceof DeleteMapping
                || this instanceof PauseStore
                || this instanceof SetLimits;
    }

    /**
     * The first command of a leadership. Entries of any other are ignored from then on.
     *
     * @param restoredAt the log position of the backup that the leader was restored from, or 0.
     */
    record TakeOver(long restoredAt) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            if (machine.settings.pauseIfRestored(restoredAt)) {
                machine.lifecycle.interrupt(machine.view().running());
            }
            return Outcome.OK;
        }
    }

    /** Adds an event, unless its ID is known or a quota is full. */
    record Accept(NewEvent event) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.intake.accept(event);
        }

        @Override
        public int bulkBytes() {
            return event.payload().length;
        }
    }

    /** Permits one call of a due event. {@code begin} must be its next. */
    record Begin(long number, int begin) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.lifecycle.begin(this);
        }
    }

    /** Hands an open Begin to a new leader. {@code attempt} must be its next. */
    record Resume(long number, int begin, int attempt) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.lifecycle.resume(this);
        }
    }

    /** Closes the open Begin. */
    record End(long number, int begin, int attempt, RunResult result) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.lifecycle.end(this);
        }

        @Override
        public int bulkBytes() {
            return result.body().length;
        }
    }

    /** Lets a failed event start again. */
    record Replay(String tenant, UUID id) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.lifecycle.replay(tenant, id);
        }
    }

    /** Ends a waiting or failed event. */
    record Cancel(String tenant, UUID id) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.lifecycle.cancel(tenant, id);
        }
    }

    /** Fails events that are too old and forgets ended ones, up to {@code limit} in each state. */
    record Sweep(int limit) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.retention.sweep(limit);
        }
    }

    /** Pauses or resumes a function's events. */
    record Pause(Target function, boolean paused) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.settings.pause(function, paused);
        }
    }

    /** Pauses or resumes all events and schedules. */
    record PauseStore(boolean paused) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.settings.pauseStore(paused);
        }
    }

    /** Replaces the limits. Nothing is removed if the store already exceeds them. */
    record SetLimits(StoreLimits limits) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.settings.limit(limits);
        }
    }

    /** Creates or replaces an event invoke configuration. */
    record PutConfig(InvokeConfig config) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.settings.put(config);
        }
    }

    /** Deletes an event invoke configuration. */
    record DeleteConfig(Target target) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.settings.delete(target);
        }
    }

    /**
     * Creates or replaces a schedule. The leader computes its times, as time zone rules differ
     * between JDKs.
     */
    record PutSchedule(Schedule schedule, boolean creates, long createdAtMs, long nextMs)
            implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.schedules.put(this);
        }

        @Override
        public int bulkBytes() {
            return 3 * (schedule.input().length() + schedule.document().length());
        }
    }

    /** Deletes a schedule. The events that it has created stay. */
    record DeleteSchedule(String tenant, String group, String name) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.schedules.delete(Keys.schedule(tenant, group, name));
        }
    }

    /**
     * Accepts a schedule's event and stores its next time, both or neither. A schedule that
     * provisions has no event.
     *
     * @param dueMs must be the stored next time of this revision.
     * @param firedMs the newest time that is due, which {@code missed} others precede. It is 0 if
     *     all of them are missed.
     */
    record Fire(long revision, long dueMs, long firedMs, int missed, long nextMs)
            implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.schedules.fire(this);
        }
    }

    /** Sets a function's dead-letter queue, or removes it if the ARN is empty. */
    record SetDeadLetter(Target function, String arn) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.settings.setDeadLetter(function, arn);
        }
    }

    /** Adds or replaces a broker. */
    record PutBroker(Broker broker) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.sources.put(broker);
        }

        @Override
        public int bulkBytes() {
            return 3 * (broker.secrets().toString() + broker.tenants()).length();
        }
    }

    /** Deletes a broker. */
    record DeleteBroker(String name) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.sources.deleteBroker(name);
        }
    }

    /** Creates or replaces an event source mapping. */
    record PutMapping(Mapping mapping, boolean creates) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.sources.put(mapping, creates);
        }

        @Override
        public int bulkBytes() {
            return 3 * (mapping.document() + mapping.source()).length();
        }
    }

    /** Deletes an event source mapping. */
    record DeleteMapping(String tenant, UUID id) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.sources.deleteMapping(tenant, id);
        }
    }

    /** Keeps a record that a mapping has given up as a failed event, which can be replayed. */
    record KeepFailed(
            UUID id, Target target, byte[] payload, int runs, String condition, String error)
            implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.intake.keepFailed(this);
        }

        @Override
        public int bulkBytes() {
            return payload.length;
        }
    }

    /** Adds what is new in a worker's running totals to the usage history. */
    record ReportUsage(UsageReport report) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.usage.report(report);
        }

        @Override
        public int bulkBytes() {
            return report.totals().stream().mapToInt(UsageReport.Total::mostBytes).sum();
        }
    }

    /** Adds amounts to the current hour of the usage history. */
    record AddUsage(List<UsageReport.Total> amounts) implements Command {
        @Override
        public Outcome applyTo(final EventMachine machine) {
            return machine.usage.add(amounts);
        }

        @Override
        public int bulkBytes() {
            return amounts.stream().mapToInt(UsageReport.Total::mostBytes).sum();
        }
    }
}
