package io.berth.client;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callbacks and failures of a client whose cluster never responds. */
@Timeout(60)
class BerthClientTest {
    private static final InvokeOptions BRIEF =
            InvokeOptions.defaults().withDeadline(Duration.ofMillis(50));
    private static final InvokeOptions PATIENT =
            InvokeOptions.defaults().withDeadline(Duration.ofHours(1));
    private static final byte[] PAYLOAD = {'1'};

    @AutoClose
    private final BerthClient client = BerthClient.connect("127.0.0.1:" + new FreePorts().next());

    @ParameterizedTest
    @ValueSource(strings = {"join", "get", "timed get", "dependent stage", "stream"})
    void shouldThrowInsteadOfBlockingItsOwnThread(final String wait) {
        final Throwable thrown = inCallback(first -> waitFor(wait));

        assertInstanceOf(IllegalStateException.class, thrown);
        assertHas(thrown.getMessage(), "cannot wait", "default/second");
        assertEquals(EndReason.UNAVAILABLE, client.invoke("third", PAYLOAD, BRIEF).join().reason());
    }

    @Test
    void shouldNotWaitForAnOpenCallThatIsChainedToAFinishedOne() {
        final InvocationFuture finished = client.invoke("earlier", PAYLOAD, BRIEF);
        finished.join();

        assertInstanceOf(
                IllegalStateException.class,
                inCallback(
                        first ->
                                finished.thenCompose(
                                                result -> client.invoke("second", PAYLOAD, PATIENT))
                                        .join()));
    }

    @Test
    void shouldLetACallbackReadAFinishedCall() {
        final InvocationFuture finished = client.invoke("earlier", PAYLOAD, BRIEF);
        finished.join();

        assertNull(inCallback(first -> finished.join()));
    }

    @Test
    void shouldCompleteEveryFutureWhenACallbackClosesTheClient() {
        final InvocationFuture open = client.invoke("open", PAYLOAD, PATIENT);

        assertNull(
                inCallback(
                        first -> {
                            client.close();
                            return first;
                        }));

        assertEquals(EndReason.CLIENT_CLOSED, open.join().reason());
        assertEquals(ClientEnd.NOT_RUN, client.invoke("late", PAYLOAD).join().end());
    }

    @Test
    void shouldNameTheNodesThatItCouldNotReach() {
        assertHas(client.invoke("f", PAYLOAD, BRIEF).join().message(), "UNAVAILABLE", "127.0.0.1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/f", "tenant/"})
    void shouldRefuseANameWithAnEmptyPart(final String name) {
        assertThrows(IllegalArgumentException.class, () -> client.invoke(name, PAYLOAD));
    }

    /** Runs a step on the client's thread, and returns what it has thrown. */
    private Throwable inCallback(final Function<InvocationResult, ?> step) {
        final InvocationFuture first = client.invoke("first", PAYLOAD, PATIENT);
        final CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        // A thread that waits for the stage itself might run the step.
        first.thenApply(step)
                .whenComplete(
                        (value, error) -> thrown.complete(error == null ? null : error.getCause()));
        first.requestCancel();
        return thrown.join();
    }

    private Object waitFor(final String wait) {
        final InvocationFuture second = client.invoke("second", PAYLOAD, PATIENT);
        try {
            return switch (wait) {
                case "join" -> second.join();
                case "get" -> second.get();
                case "timed get" -> second.get(1, TimeUnit.HOURS);
                case "stream" -> client.stream("second", PAYLOAD, PATIENT).read();
                default ->
                        second.thenApply(InvocationResult::text).thenApply(String::length).join();
            };
        } catch (final InterruptedException
                | ExecutionException
                | TimeoutException
                | IOException ex) {
            throw new AssertionError(ex);
        }
    }
}
