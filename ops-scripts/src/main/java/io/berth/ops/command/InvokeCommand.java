package io.berth.ops.command;

import io.berth.client.ServerPayload;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.InvokeTool;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.cli.InputFile;
import io.berth.ops.cli.Output;
import io.berth.ops.cli.ReportingCommand;
import io.berth.wire.PayloadLimits;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code berth invoke}. */
@Command(
        name = "invoke",
        description = {
            "Invokes a function once and prints its result. Status and timing go to standard error.",
            "Exits with 1 if the function failed or did not run.",
            "The payload of a synthetic function is its run time in microseconds, as in --payload 2500."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  berth invoke hello '{\"name\": \"Ada\"}'",
            "  berth invoke shop/cart:live --payload-file order.json --logs",
            "  berth invoke hello '{}' --async --delay 10m"
        })
public final class InvokeCommand extends ReportingCommand {
    private static final int MAX_BYTES = PayloadLimits.WHOLE;
    private static final int LAST_CLASS = 2;

    @Mixin private FunctionOptions function;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PAYLOAD",
            description = "The same as --payload.")
    private String argument;

    @ArgGroup(exclusive = true)
    private Payload payload = new Payload();

    @Option(
            names = "--path",
            paramLabel = "PATH",
            description =
                    "For attached HTTP servers: the path that gets the payload, such as /v1/chat/completions (default: /).")
    private String path;

    static final class Payload {
        @Option(
                names = "--payload",
                paramLabel = "TEXT",
                description = "The payload as UTF-8 text (default: empty).")
        private String text;

        @Option(
                names = "--payload-file",
                paramLabel = "FILE",
                description = "Read the payload from a file of up to 6 MB; - is standard input.")
        private Path file;
    }

    @Option(
            names = "--deadline",
            paramLabel = "DURATION",
            defaultValue = "30s",
            description =
                    "Maximum time for the whole call, including queueing and a cold start (default: ${DEFAULT-VALUE}).")
    private Duration deadline;

    @Option(
            names = "--no-wait",
            description = {
                "Fail instead of waiting if a limit is reached, the queue is full or no sandbox is expected. The call still waits for a sandbox that is starting or busy."
            })
    private boolean noWait;

    @Option(
            names = "--priority",
            paramLabel = "CLASS",
            defaultValue = "1",
            description =
                    "Priority among the tenant's queued calls: 0 (highest), 1 or 2 (default: ${DEFAULT-VALUE}).")
    private int priority;

    @Option(
            names = "--logs",
            description = "Also print the last 4 KiB of the call's log, to standard error.")
    private boolean logs;

    @Option(
            names = "--stream",
            description =
                    "Print the response as it arrives, unchanged, up to 200 MiB. A function error goes to standard error.")
    private boolean stream;

    @Mixin private TenantIdOption tenantId;
    @Mixin private Async async = Platform.INSTALLED.async();

    @Mixin private ConnectOptions connection;

    @Spec private CommandSpec spec;

    /** The options of the asynchronous form, which the balancer alone does not have. */
    @Command
    public static class Async {
        /** Throws if the command line mixes the options of the two forms. */
        public void check(final ParseResult given) {}

        /** Submits an event if the options ask for one, prints its ID and returns the report. */
        public Optional<Map<String, Object>> submit(
                final ConnectOptions connection,
                final FunctionOptions function,
                final String tenantId,
                final byte[] payload,
                final Output output) {
            return Optional.empty();
        }
    }

    @Override
    protected void execute() {
        Checks.check(deadline.toMillis() >= 1, "--deadline must be at least 1ms");
        Checks.check(
                priority >= 0 && priority <= LAST_CLASS,
                "--priority is 0, 1 or 2, not " + priority);
        async.check(spec.commandLine().getParseResult());
        final String id = tenantId.value();
        final byte[] bytes =
                path == null
                        ? payloadBytes()
                        : Checks.valid(() -> ServerPayload.of(path, payloadBytes()));
        function.resolve(connection);
        final Optional<Map<String, Object>> event =
                async.submit(connection, function, id, bytes, output);
        if (event.isPresent()) {
            writeJson(event.get());
            return;
        }
        final InvokeTool tool =
                new InvokeTool(connection.handle(), connection.timeout()).withTenantId(id);
        if (logs) {
            tool.withLogTail();
        }
        if (stream) {
            tool.streamingTo(out);
        }
        final InvokeTool.Answer answer =
                tool.invoke(function.tenant(), function.name(), bytes, deadline, !noWait, priority);
        if (stream) {
            Checks.resultWritten(out);
            output.tell(new String(answer.result(), StandardCharsets.UTF_8));
        } else if (answer.result().length > 0) {
            out.writeBytes(answer.result());
            Checks.resultWritten(
                    out); // before the newline, since a reader such as grep -q may exit early
            out.println();
        }
        output.tell(answer.logTail());
        if (logs && answer.logTail().isEmpty() && answer.end() == ClientEnd.RAN) {
            output.tell("the response included no log output");
        }
        output.err().println(answer.toText());
        if (answer.callId() != null && answer.reason() != EndReason.NOT_ALLOWED) {
            output.err().println("why: berth explain " + answer.callId());
        }
        writeJson(answer.toMap());
        if (answer.reason() == EndReason.UNKNOWN_FUNCTION) {
            throw new Failure(AdminSession.noFunction(function.tenant(), function.name()));
        }
        output.tell(CallAdvice.after(answer, function.tenant(), function.name()));
        if (answer.reason() == EndReason.DEADLINE) {
            output.tell(
                    "--deadline lets this command wait longer; the function's --timeout does not");
        }
        if (!answer.returned()) {
            throw new Failure(CallAdvice.failure(answer, function.name()));
        }
    }

    private byte[] payloadBytes() {
        Checks.onePayload(argument, payload.text, payload.file);
        if (payload.file != null) {
            final boolean isInput =
                    payload.file.toString().equals("-") && !Files.exists(payload.file);
            return isInput
                    ? InputFile.readInput(MAX_BYTES, "a payload")
                    : InputFile.read(payload.file, MAX_BYTES, "a payload");
        }
        final String text = argument == null ? payload.text : argument;
        final byte[] bytes = text == null ? new byte[0] : text.getBytes(StandardCharsets.UTF_8);
        Checks.check(
                bytes.length <= MAX_BYTES,
                "a payload has at most " + MAX_BYTES + " bytes, not " + bytes.length);
        return bytes;
    }
}
