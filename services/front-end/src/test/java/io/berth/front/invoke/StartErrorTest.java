package io.berth.front.invoke;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.InvocationResult;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.invoker.CallError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartErrorTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            w-0: Runtime.ImportModuleError: no: x | Runtime.ImportModuleError | no: x
            w-0: Runtime.ExitError: exit status 1 | Runtime.ExitError | RequestId: r Error: exit status 1
            w-0: the disk is full | Runtime.InitError | any wording
            """)
    void shouldTakeTheErrorTypeFromTheStartProblemWhateverTheMessageSays(
            final String problem, final String type, final String message) {
        final ResultDraft draft = new ResultDraft();
        draft.placementLatencyNs = -1;
        draft.limitCurrent = 3;
        draft.message = "any wording";
        draft.startProblem = problem;
        final InvocationResult result = draft.build(ClientEnd.NOT_RUN, EndReason.START_FAILED, "");

        assertEquals(
                "{\"errorType\":\"%s\",\"errorMessage\":\"%s\"}".formatted(type, message),
                new String(CallError.of(result, "r").json(), UTF_8));
    }
}
