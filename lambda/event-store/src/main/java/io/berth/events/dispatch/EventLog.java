package io.berth.events.dispatch;

import io.berth.events.Outcome;
import io.berth.events.state.Command;
import java.util.function.Consumer;

/** The Raft log, as one leadership writes to it. */
public interface EventLog {
    /**
     * Appends a command after all earlier ones. Its outcome arrives later, once this member has
     * applied it. If the command is lost, the leadership ends.
     */
    void append(Command command, Consumer<Outcome> applied);
}
