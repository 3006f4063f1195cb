package io.berth.ops.events;

import io.berth.errors.Failure;
import io.berth.events.EventInfo;
import io.berth.events.StoreLimits;
import io.berth.events.Target;
import io.berth.functions.EventSettings;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.Reports;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.MegabytesConverter;
import io.berth.ops.cli.Subcommands;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth events …}. */
@Command(
        name = "events",
        description = "Manages asynchronous invocations and the event store.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    ListCommand.class,
    EventsCommand.ShowCommand.class,
    BatchCommand.Replay.class,
    BatchCommand.Cancel.class,
    EventsCommand.PauseCommand.class,
    EventsCommand.ResumeCommand.class,
    ConfigCommand.class,
    EventsCommand.LimitsCommand.class,
    EventsInitCommand.class,
    HelpCommand.class
})
public final class EventsCommand {
    @Command(name = "show", description = "Shows the state of an event, or its payload.")
    static final class ShowCommand extends TenantCommand {
        @Parameters(paramLabel = "ID", description = "The event's ID, which is its request ID.")
        private String text;

        @Option(
                names = "--payload",
                description =
                        "Print only the payload, which is kept while the event waits, runs or has failed.")
        private boolean payload;

        @Override
        Map<String, ?> ask() {
            final UUID id = eventId(text);
            final Optional<EventInfo> event = store().find(tenant(), id);
            if (event.isEmpty()) {
                throw new Failure(
                        "tenant %s has no event %s; check --tenant, or it has ended and is forgotten"
                                .formatted(tenant(), id));
            }
            final Map<String, Object> report = EventReports.of(event.get());
            if (!payload) {
                return show(report);
            }
            final Optional<byte[]> bytes = store().payload(tenant(), id);
            if (bytes.isEmpty()) {
                throw new Failure(
                        "the payload is deleted, because the event is done or cancelled, or because it was damaged on disk");
            }
            out.writeBytes(bytes.get());
            Checks.resultWritten(out);
            report.put("payloadBase64", Base64.getEncoder().encodeToString(bytes.get()));
            return report;
        }
    }

    /** Pauses or resumes a function's events, or the whole store. */
    abstract static class SwitchCommand extends TenantCommand {
        @Parameters(arity = "0..1", paramLabel = "NAME", description = FUNCTION_HELP)
        private String function;

        @Option(
                names = "--all",
                description = "The whole store: the events and schedules of all tenants.")
        private boolean all;

        final Map<String, ?> setPaused(final boolean paused) {
            Checks.check(all == (function == null), "give either the name of a function or --all");
            Checks.check(!all || givenTenant == null, "--all covers all tenants: omit --tenant");
            final String verb = paused ? "paused" : "resumed";
            if (all) {
                storeToChange().pauseStore(paused);
                out.println(verb + " the event store");
            } else {
                final Target target = queueOf(function);
                EventSettings.require(
                        storeToChange().pause(target.tenant(), target.function(), paused),
                        AdminSession.noFunction(target.tenant(), target.function()));
                out.println(verb + " the events of " + EventReports.title(target));
            }
            return Map.of("paused", paused);
        }
    }

    @Command(
            name = "pause",
            description = {
                "Stops running a function's events, or all events.",
                "New events are still accepted. A paused function's events still fail at their maximum age."
            })
    static final class PauseCommand extends SwitchCommand {
        @Override
        Map<String, ?> ask() {
            return setPaused(true);
        }
    }

    @Command(
            name = "resume",
            description = {
                "Resumes a function's events, or the store after a pause or a restore.",
                "--all does not resume functions that were paused by name."
            })
    static final class ResumeCommand extends SwitchCommand {
        @Override
        Map<String, ?> ask() {
            return setPaused(false);
        }
    }

    @Command(
            name = "limits",
            description =
                    "Shows or changes the event store's limits. Omitted limits keep their values.")
    static final class LimitsCommand extends StoreCommand {
        private static final int MAX_MB = 1 << 24;

        @Option(
                names = "--store-size",
                paramLabel = "MB",
                converter = MegabytesConverter.class,
                description = "Limit on all that the store keeps (initially 16GB).")
        private Integer storeMb;

        @Option(
                names = "--tenant-quota",
                paramLabel = "MB",
                converter = MegabytesConverter.class,
                description = "Limit on each tenant's events and schedules (initially 4GB).")
        private Integer tenantMb;

        @Option(
                names = "--share",
                paramLabel = "PERCENT",
                description =
                        "How much of a concurrency limit, and of the workers' memory, events may use (initially 80).")
        private Integer share;

        @Option(
                names = "--retry-delay",
                paramLabel = "DURATION",
                description =
                        "Time before the first retry; the second waits twice as long (initially 1m).")
        private Duration retryDelay;

        @Override
        Map<String, ?> ask() {
            Checks.range("--store-size in MB", storeMb, 1, MAX_MB);
            Checks.range("--tenant-quota in MB", tenantMb, 1, MAX_MB);
            Checks.range("--share", share, 1, 100);
            final StoreLimits stored = store().status().limits();
            final StoreLimits wanted =
                    new StoreLimits(
                            storeMb == null ? stored.storeBytes() : (long) storeMb << 20,
                            tenantMb == null ? stored.tenantBytes() : (long) tenantMb << 20,
                            share == null ? stored.sharePercent() : share,
                            retryDelay == null ? stored.retryDelayMs() : retryDelay.toMillis());
            if (!wanted.equals(stored)) {
                storeToChange().setLimits(wanted);
            }
            return show(Reports.fields(wanted));
        }
    }
}
