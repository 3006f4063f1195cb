package io.berth.ops.functions;

import io.berth.aws.FunctionName;
import io.berth.build.BuildRequest;
import io.berth.client.FunctionSettings;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.code.BadCode;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.logs.search.LogText;
import io.berth.logs.search.NodeErrors;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.InvokeTool;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.cli.HostOptions;
import io.berth.ops.cli.InputFile;
import io.berth.ops.cli.Output;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.code.BuildOptions;
import io.berth.ops.code.ChangeWatch;
import io.berth.ops.code.LocalBuilds;
import io.berth.ops.code.LocalCode;
import io.berth.ops.code.LocalStart;
import io.berth.ops.command.CallAdvice;
import io.berth.ops.command.ClusterStartCommand;
import io.berth.ops.command.FunctionSettingsOptions;
import io.berth.ops.command.FunctionUpdate;
import io.berth.ops.command.FunctionUrls;
import io.berth.ops.command.TenantIdOption;
import io.berth.ops.local.ClusterStarter;
import io.berth.packaging.Archive;
import io.berth.packaging.SourceTree;
import io.berth.text.PlainText;
import io.berth.wire.NameText;
import io.berth.wire.PayloadLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth run}. */
@Command(
        name = "run",
        description = {
            "Builds a directory or file if it needs that, deploys it as a function, invokes it and prints its result. All other output goes to standard error.",
            "Starts the local cluster if necessary and leaves it running. Another cluster is used only if an option names it.",
            "Omitted settings return to their defaults, as with 'berth functions create'. Exits with 1 if the function failed or did not run."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  berth run hello.py '{\"name\": \"Ada\"}'",
            "  berth run ./service --env-file .env --watch",
            "  curl \"$(berth run ./service --url)\""
        })
public final class RunCommand extends ReportingCommand {
    /** The time added to the function's timeout for fetching code and starting a sandbox. */
    private static final Duration START_LIMIT = Duration.ofSeconds(60);

    /**
     * A starting event store would take CPU from the first call. It does not wait for the call's
     * end, because the function may send an event.
     */
    private static final long HEAD_START_MS = 1_000;

    @Parameters(
            index = "0",
            paramLabel = "DIR|FILE",
            description = "The code: a directory, zip, jar, script or TypeScript file.")
    private Path code;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "PAYLOAD",
            description = "The payload as UTF-8 text; most runtimes expect JSON (default: {}).")
    private String argument;

    @Option(names = "--payload", paramLabel = "TEXT", description = "The same as PAYLOAD.")
    private String payload;

    @Option(
            names = "--payload-file",
            paramLabel = "FILE",
            description = "Read the payload from a file.")
    private Path payloadFile;

    @Option(
            names = "--watch",
            description =
                    "Repeat whenever the code, --env-file or --payload-file changes, until Ctrl-C.")
    private boolean watch;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "The function, as NAME or TENANT/NAME (default: the name of the directory or file).")
    private String name;

    @Option(names = "--tenant", paramLabel = "TENANT", description = FunctionOptions.TENANT_HELP)
    private String tenant;

    @Option(
            names = "--url",
            description =
                    "Print the function's URL instead of invoking it. It is created if there is none.")
    private boolean url;

    @Option(
            names = "--event-members",
            paramLabel = "N",
            description = ClusterStartCommand.EVENT_MEMBERS_HELP)
    private Integer eventMembers;

    @Mixin private BuildOptions builds;

    @Mixin private CodeOptions process;

    @Mixin private TenantIdOption tenantId;

    @Mixin private FunctionSettingsOptions settings;

    @Mixin private ConnectOptions connection;

    private FunctionOptions function;
    private Output aside;
    private boolean hasCell;
    private volatile boolean isEventStoreDue;

    @Override
    protected void execute() {
        settings.check();
        Checks.onePayload(argument, payload, payloadFile);
        tenantId.value(); // An invalid ID must fail before anything is deployed.
        Checks.check(
                !url || argument == null && payload == null && payloadFile == null,
                "--url does not invoke the function, so it takes no payload");
        Checks.check(
                Files.exists(code),
                code
                        + ": no such file or directory; to call a deployed function, use 'berth invoke'");
        function = new FunctionOptions(tenant, name == null ? nameOf(code) : name);
        function.title(); // Rejects an invalid name before anything starts.
        aside = new Output(output.err(), output.err());
        if (!connection.isGiven()) {
            // Ignore BERTH_INGRESS, so a trial run cannot replace a function in production.
            connection.typedOnly();
        }
        try (Cleanup last = new Cleanup("berth-run-end", this::tellOfCell)) {
            if (function.hasTenantPrefix()) {
                startWhatIsMissing();
                function.resolve(connection);
            }
            if (watch) {
                runOnEachChange();
            } else {
                runOnce();
            }
        }
    }

    /** Derives a function name from the path, using only characters that Lambda clients accept. */
    static String nameOf(final Path code) {
        final Path file = code.toAbsolutePath().normalize().getFileName();
        final String whole = file == null ? "" : file.toString();
        final String name =
                (Files.isDirectory(code) ? whole : whole.replaceFirst("\\.\\w+$", ""))
                        .replaceAll("[^\\w-]+", "-")
                        .replaceAll("^-+|-+$", "");
        return name.isEmpty()
                ? "function"
                : name.substring(0, Math.min(name.length(), NameText.MAX_BYTES));
    }

    private void runOnEachChange() {
        ChangeWatch changes;
        do {
            changes =
                    new ChangeWatch(
                            Stream.concat(Stream.ofNullable(payloadFile), process.files().stream())
                                    .toList(),
                            List.of(
                                    LocalBuilds.scanOf(
                                            buildRequest(),
                                            builds,
                                            () -> new SourceTree(LocalCode.built(code)))));
            try {
                runOnce();
            } catch (final UserError | Failure ex) {
                output.err().println("berth: " + Errors.reason(ex));
            }
            startEventStore();
            output.err().println("watching " + code + "; press Ctrl-C to stop");
        } while (changes.await());
    }

    private void runOnce() {
        final String text = argument == null ? payload : argument;
        final byte[] bytes =
                payloadFile == null
                        ? (text == null ? "{}" : text).getBytes(StandardCharsets.UTF_8)
                        : InputFile.read(payloadFile, PayloadLimits.WHOLE, "a payload");
        final FunctionSettings wanted;
        try (FunctionChange change =
                new FunctionChange(
                        FunctionSettings.defaults(function.tenant(), function.name()),
                        settings,
                        process,
                        new ImageOptions(),
                        built(),
                        null,
                        aside)) {
            startWhatIsMissing();
            try (AdminSession cell = connection.connect()) {
                wanted = change.store(cell);
                function.warnOfNewMeaning(cell, output);
                new FunctionUpdate(cell, settings, aside).create(wanted, false);
                if (url) {
                    writeJson(
                            new FunctionUrls(
                                            connection,
                                            cell.catalog(output::warn),
                                            new FunctionName(function.tenant(), function.name()),
                                            null)
                                    .ensure(null, null, new HostOptions(), output));
                    return;
                }
            }
        }
        call(bytes, START_LIMIT.plusNanos(wanted.timeoutNs()));
    }

    private BuildRequest buildRequest() {
        try {
            return process.buildRequest(code, settings.handler());
        } catch (final BadCode ex) {
            throw new UserError(ex.getMessage(), ex);
        }
    }

    /** Returns the result of the code's build, or the code itself if it needs none. */
    private Path built() {
        final LocalBuilds local = new LocalBuilds(builds, output);

        try {
            final Archive result =
                    code.toString().isEmpty()
                            ? null
                            : local.resolve(buildRequest(), true).archive();
            local.warnings().forEach(output::warn);
            return result != null ? result.file() : builds.isOff() ? LocalCode.built(code) : code;
        } catch (final IOException | BadCode ex) {
            throw new UserError(PlainText.printable(code + ": " + Errors.reason(ex)), ex);
        }
    }

    private void startWhatIsMissing() {
        if (!connection.isLocal()) {
            Checks.check(eventMembers == null, "--event-members applies only to a local cluster");
            nameCell(connection.name());
            return;
        }
        if (new LocalStart(connection, aside).startWithoutEventStore(eventMembers)) {
            isEventStoreDue = true;
        }
        hasCell = true;
    }

    private void call(final byte[] bytes, final Duration deadline) {
        CompletableFuture.delayedExecutor(HEAD_START_MS, TimeUnit.MILLISECONDS)
                .execute(this::startEventStore);
        final InvokeTool.Answer answer =
                new InvokeTool(connection.handle(), connection.timeout())
                        .withLogTail()
                        .withTenantId(tenantId.value())
                        .invoke(function.tenant(), function.name(), bytes, deadline, false, 1);
        answer.logTail()
                .lines()
                .flatMap(line -> NodeErrors.unfold(line).stream())
                .map(new LogText()::shorten)
                .filter(Objects::nonNull)
                .forEach(output::tell);
        if (answer.result().length > 0) {
            out.writeBytes(answer.result());
            Checks.resultWritten(out);
            out.println();
        }
        if (answer.end() == ClientEnd.RAN) {
            output.tell(answer.toText());
        } else if (answer.reason() == EndReason.NO_LABELLED_WORKER) {
            output.tell(
                    "workers detect runtimes when they start: install python3 or node, then restart the worker; 'berth workers list' shows its labels");
        }
        output.tell(CallAdvice.after(answer, function.tenant(), function.name()));
        writeJson(answer.toMap());
        if (!answer.returned()) {
            throw new Failure(CallAdvice.failure(answer, function.name()));
        }
    }

    private synchronized void startEventStore() {
        if (isEventStoreDue) {
            isEventStoreDue = false;
            try {
                new ClusterStarter(connection.localCluster(), line -> {}).startEventStore();
            } catch (final UserError | Failure ex) {
                output.tell("warning: the cluster accepts no events: " + ex.getMessage());
            }
        }
    }

    private void tellOfCell() {
        startEventStore();
        if (hasCell) {
            new LocalStart(connection, aside).tellHowToStop();
        }
    }
}
