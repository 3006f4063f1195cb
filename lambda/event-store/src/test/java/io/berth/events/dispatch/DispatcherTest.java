package io.berth.events.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.Event;
import io.berth.events.state.EventMachine;
import io.berth.events.state.LogEntry;
import io.berth.events.state.MemoryStore;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The limits that the simulation's small fleet does not reach. */
class DispatcherTest {
    private final EventMachine machine = new EventMachine(new MemoryStore());
    private final Queue<Runnable> unapplied = new ArrayDeque<>();
    private final Map<String, Integer> open = new TreeMap<>();
    private FunctionCapacity capacity;
    private long nowMs;

    private final Dispatcher dispatcher =
            new Dispatcher(
                    machine,
                    (command, applied) -> unapplied.add(() -> applied.accept(apply(command))),
                    new Callees() {
                        @Override
                        public FunctionCapacity capacity(final Target target) {
                            return capacity;
                        }

                        @Override
                        public void call(
                                final Event event,
                                final int begin,
                                final int attempt,
                                final byte[] payload,
                                final Consumer<RunResult> ended) {
                            open.merge(event.target().tenant(), 1, Integer::sum);
                        }
                    },
                    () -> nowMs);

    private Outcome apply(final Command command) {
        return machine.apply(new LogEntry(LogEntry.FORMAT, 0, nowMs, 0, List.of(command))).get(0);
    }

    /** Accepts events, and lets the window grow while no call ends. */
    private void submit(final String tenant, final int count) {
        for (int i = 0; i < count; i++) {
            apply(new Command.Accept(NewEvent.of(Target.of(tenant, "f"), new byte[0])));
        }
        for (int second = 0; second < 10; second++) {
            nowMs += 1_000;
            dispatcher.poll();
            while (!unapplied.isEmpty()) {
                unapplied.remove().run();
            }
        }
    }

    @Test
    void shouldKeepCallsForATenantThatHasNoneOpen() {
        capacity = new FunctionCapacity(true, -1, 10_000, 1, 1, 0, 10_000);
        submit("flood", Dispatcher.MAX_OPEN + 1);
        submit("quiet", 1);
        assertEquals(Map.of("flood", 875, "quiet", 1), open);
    }

    @Test
    void shouldRunOnlyOneFunctionThatIsLargerThanTheShare() {
        capacity = new FunctionCapacity(true, -1, 100, 900, 1, 0, 1_000);
        submit("first", 2);
        submit("second", 2);
        assertEquals(Map.of("first", 1), open);
    }
}
