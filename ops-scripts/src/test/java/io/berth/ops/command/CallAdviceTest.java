package io.berth.ops.command;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.ops.cell.InvokeTool;
import org.junit.jupiter.api.Test;

class CallAdviceTest {
    @Test
    void shouldPointToTheStartOnlyWhereALateCallHasNotRun() {
        assertEquals(
                "if it does not start, 'startProblem' says why: berth functions describe cart --tenant shop",
                afterDeadline(ClientEnd.NOT_RUN));
        assertEquals("", afterDeadline(ClientEnd.UNKNOWN));
    }

    private static String afterDeadline(final ClientEnd end) {
        return CallAdvice.after(
                new InvokeTool.Answer(
                        end,
                        EndReason.DEADLINE,
                        "",
                        0,
                        0,
                        0,
                        1,
                        0,
                        null,
                        "",
                        new byte[0],
                        0,
                        0,
                        "",
                        ""),
                "shop",
                "cart");
    }
}
