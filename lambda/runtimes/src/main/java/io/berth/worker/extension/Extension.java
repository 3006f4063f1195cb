package io.berth.worker.extension;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.UUID;

/** One extension, which receives its events in order and one at a time. */
final class Extension {
    static final String INVOKE = "INVOKE";
    static final String SHUTDOWN = "SHUTDOWN";

    enum State {
        /** An external extension that has not registered yet. */
        LAUNCHED,
        /** It has not yet asked for an event. */
        REGISTERED,
        IDLE,
        /** It has received an event and not yet asked for the next. */
        WORKING,
        /** It has reported an error and may only exit. */
        FAILED,
        EXITED
    }

    /**
     * @param onDone runs when the extension asks for the event after this one.
     */
    record Event(String json, Runnable onDone) {}

    final String name;
    final boolean isExternal;
    final String id = UUID.randomUUID().toString();
    State state = State.LAUNCHED;
    List<String> events = List.of();

    /** Holds at most one event for each slot of the sandbox, and the one for its shutdown. */
    private final Queue<Event> pending = new ArrayDeque<>();

    private Event current;
    private Extensions.Poll poll;

    Extension(final String name, final boolean isExternal) {
        this.name = name;
        this.isExternal = isExternal;
    }

    boolean isInitialising() {
        return state == State.LAUNCHED || state == State.REGISTERED;
    }

    void send(final Event event) {
        pending.add(event);
        deliver();
    }

    void next(final Extensions.Poll newPoll) {
        final Event done = current;
        current = null;
        state = State.IDLE;
        poll = newPoll;
        deliver();
        if (done != null) {
            done.onDone.run();
        }
    }

    /** Keeps the next event for a later request, because this one's connection has closed. */
    void forget(final Extensions.Poll closed) {
        if (poll == closed) {
            poll = null;
        }
    }

    private void deliver() {
        if (state == State.IDLE && poll != null && !pending.isEmpty()) {
            final Extensions.Poll answered = poll;
            poll = null;
            state = State.WORKING;
            current = pending.remove();
            answered.sendEvent(current.json);
        }
    }
}
