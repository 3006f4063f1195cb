package io.berth.ops.events;

import io.berth.errors.Failure;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.functions.EventSettings;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.DurationConverter;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.cli.Output;
import io.berth.ops.command.InvokeCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The asynchronous form of {@code berth invoke}. */
public final class AsyncOptions extends InvokeCommand.Async {
    private static final List<String> SYNCHRONOUS =
            List.of("--deadline", "--no-wait", "--priority", "--logs", "--stream");

    @Option(
            names = "--async",
            description =
                    "Store the call as an event of up to 1 MB, print its ID, and do not wait for it to run.")
    private boolean async;

    @Option(
            names = "--delay",
            paramLabel = "DURATION",
            converter = DurationConverter.OfDelay.class,
            description = "With --async: run the event after this time, up to 365d.")
    private Duration delay;

    @Option(
            names = "--idempotency-key",
            paramLabel = "KEY",
            description =
                    "With --async: the function gets one event for this key, however often you send it.")
    private String key;

    @Override
    public void check(final ParseResult given) {
        Checks.check(
                async || delay == null && key == null,
                "--delay and --idempotency-key require --async");
        Checks.check(key == null || !key.isBlank(), "--idempotency-key must not be empty");
        Checks.check(
                delay == null || delay.toMillis() <= NewEvent.MAX_DELAY_MS,
                "--delay is at most 365d");
        for (final String option : SYNCHRONOUS) {
            Checks.check(
                    !async || !given.hasMatchedOption(option),
                    "--async and " + option + " exclude each other");
        }
    }

    @Override
    public Optional<Map<String, Object>> submit(
            final ConnectOptions connection,
            final FunctionOptions function,
            final String tenantId,
            final byte[] payload,
            final Output output) {
        if (!async) {
            return Optional.empty();
        }
        final NewEvent event = Checks.valid(() -> event(function, tenantId, payload));
        final Outcome outcome = StoreCommand.clientOf(connection).submit(event).join();
        final String show =
                "berth events show "
                        + event.id()
                        + (function.tenant().equals("default")
                                ? ""
                                : " --tenant " + function.tenant());
        if (outcome == Outcome.UNKNOWN) {
            throw new Failure(
                    "the event store did not respond, but may have accepted the event; see '"
                            + show
                            + "'");
        }
        EventSettings.require(outcome, AdminSession.noFunction(function.tenant(), function.name()));
        output.out().println(event.id());
        output.tell(
                (outcome == Outcome.OK ? "accepted" : "already accepted") + "; status: " + show);
        final Map<String, Object> report = EventReports.of(event.target());
        report.put("id", event.id().toString());
        report.put("duplicate", outcome == Outcome.DUPLICATE);
        return Optional.of(report);
    }

    private NewEvent event(
            final FunctionOptions function, final String tenantId, final byte[] payload) {
        final NewEvent event =
                NewEvent.of(Target.of(function.tenant(), function.name()), payload)
                        .withTenantId(tenantId)
                        .withDelay(delay == null ? Duration.ZERO : delay);
        return key == null ? event : event.withKey(key);
    }
}
