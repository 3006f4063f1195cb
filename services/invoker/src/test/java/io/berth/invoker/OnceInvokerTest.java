package io.berth.invoker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.aws.FunctionName;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.ResultStream;
import io.berth.errors.Failure;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader is away, and a lookup would never return. */
class OnceInvokerTest implements Invoker {
    private final OnceInvoker once =
            new OnceInvoker(
                    this, (question, afterMs) -> new CompletableFuture<>(), () -> true, () -> 0);
    private int sent;

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        sent++;
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        throw new AssertionError("no function here streams");
    }

    private CompletableFuture<InvocationResult> attempt(final int number) {
        return once.invoke(
                new Invocation(
                        new FunctionName("shop", "cart"),
                        new byte[0],
                        InvokeOptions.defaults(),
                        "id",
                        number));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldSendAFirstAttemptWithoutALookup(final int number) {
        attempt(number);

        assertEquals(1, sent);
    }

    @Test
    void shouldRefuseARetryAtOnce() {
        final Throwable error =
                assertThrows(CompletionException.class, () -> attempt(2).getNow(null)).getCause();

        assertEquals(Failure.Kind.OUTCOME_UNKNOWN, ((Failure) error).kind());
        assertEquals(0, sent);
    }
}
