package io.berth.ops.command;

import io.berth.ops.cell.InvokeTool;
import io.berth.wire.ResultAttributes;

/** The next step after a call that did not return. */
final class CallAdvice {
    private CallAdvice() {}

    /** One line; empty where the answer says it all. */
    static String after(final InvokeTool.Answer answer, final String tenant, final String name) {
        return switch (answer.reason()) {
            case START_FAILED -> "what it printed: berth logs " + tenant + "/" + name;
            case TIMED_OUT -> "the function's time limit is its setting --timeout";
            case PAYLOAD_TOO_LARGE ->
                    "the cell's limit: berth policy show, berth policy set --max-payload";
            case FUNCTION_ERROR ->
                    ResultAttributes.TOO_LARGE.equals(answer.errorType())
                            ? "a function that streams can give 200 MiB to 'berth invoke --stream'"
                            : "";
            default -> "";
        };
    }
}
