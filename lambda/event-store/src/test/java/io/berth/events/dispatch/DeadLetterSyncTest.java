package io.berth.events.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.events.NewEvent;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.EventMachine;
import io.berth.events.state.LogEntry;
import io.berth.events.state.MemoryStore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadLetterSyncTest {
    private static final Target FUNCTION = Target.of("t", "f");
    private final EventMachine machine = new EventMachine(new MemoryStore());
    private final Queue<CompletableFuture<String>> lookups = new ArrayDeque<>();
    private final DeadLetterSync sync =
            new DeadLetterSync(
                    machine.view(),
                    (command, applied) -> apply(command),
                    function -> {
                        final CompletableFuture<String> queue = new CompletableFuture<>();
                        lookups.add(queue);
                        return queue;
                    });

    @ParameterizedTest
    @CsvSource({
        "true, new, new",
        "true, '', ''",
        "true, , old",
        "false, new, new",
        "false, '', old"
    })
    void shouldFollowTheManifestButKeepAQueueThatOnlyAProgramHasSet(
            final boolean isCopy, final String inManifest, final String used) {
        set("old", isCopy);
        sync.follow(FUNCTION, 0);
        lookups.remove().complete(inManifest);
        assertEquals(used, machine.view().deadLetter(FUNCTION));
    }

    @Test
    void shouldAdoptTheCopyOfAnEarlierRelease() {
        set("old", false);
        sync.follow(FUNCTION, 0);
        lookups.remove().complete("old");
        sync.follow(FUNCTION, 1_000);
        lookups.remove().complete("");
        assertEquals("", machine.view().deadLetter(FUNCTION));
    }

    @Test
    void shouldKeepAQueueThatWasSetDuringTheLookup() {
        sync.follow(FUNCTION, 0);
        set("new", true);
        lookups.remove().complete("old");
        assertEquals("new", machine.view().deadLetter(FUNCTION));
    }

    @Test
    void shouldLetTheFailuresOfOneSecondWaitForOneLookup() {
        sync.follow(FUNCTION, 0);
        final CompletableFuture<?> second = sync.follow(Target.of("t", "f:live"), 999);
        assertFalse(second.isDone());
        lookups.remove().complete("q");
        assertTrue(second.isDone() && lookups.isEmpty());
    }

    @Test
    void shouldFollowAPausedFunctionBeforeItsEventsExpire() {
        apply(new Command.Pause(FUNCTION, true));
        apply(new Command.Accept(NewEvent.of(FUNCTION, new byte[0])));
        sync.poll(sync.poll(0));
        lookups.remove().complete("q");
        assertEquals("q", machine.view().deadLetter(FUNCTION));
    }

    private void set(final String arn, final boolean isCopy) {
        DeadLetterSync.commands(machine.view(), FUNCTION, arn, isCopy).forEach(this::apply);
    }

    private void apply(final Command command) {
        machine.apply(new LogEntry(LogEntry.FORMAT, 0, 0, 0, List.of(command)));
    }
}
