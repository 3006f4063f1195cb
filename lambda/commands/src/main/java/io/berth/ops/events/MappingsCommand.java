package io.berth.ops.events;

import io.berth.aws.Arn;
import io.berth.errors.Failure;
import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.MappingInfo;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.functions.EventSettings;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.output.Choices;
import io.berth.ops.output.TextTable;
import io.berth.text.PlainText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth mappings …}. */
@Command(
        name = "mappings",
        description = "Invokes functions with the records of SQS queues and Kafka topics.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    MappingsCommand.CreateCommand.class,
    MappingsCommand.UpdateCommand.class,
    MappingsCommand.ListMappingsCommand.class,
    MappingsCommand.ShowCommand.class,
    MappingsCommand.DeleteCommand.class,
    HelpCommand.class
})
public final class MappingsCommand {
    private static final String TARGET_HELP =
            "The function to invoke, as [TENANT/]NAME[:QUALIFIER].";

    private static Map<String, Object> reportOf(final MappingInfo info) {
        final Mapping mapping = info.mapping();
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("id", mapping.id().toString());
        report.putAll(EventReports.of(mapping.target()));
        report.put("source", mapping.source().address());
        report.put("topic", EventReports.orNull(mapping.source().topic()));
        report.put("group", EventReports.orNull(mapping.source().group()));
        report.put("enabled", mapping.enabled());
        report.put("batchSize", mapping.batching().size());
        report.put("windowMs", mapping.batching().windowMs());
        report.put("reportFailures", mapping.batching().reportsFailures());
        report.put("maxConcurrency", limit(mapping.batching().maxConcurrency()));
        report.put("retries", limit(mapping.batching().maxRetries()));
        report.put("maxAgeS", limit(mapping.batching().maxAgeS()));
        report.put("filters", mapping.filters().isEmpty() ? null : mapping.filters());
        report.put("processed", info.processed());
        report.put("failed", info.failed());
        report.put("result", info.result());
        return report;
    }

    private static Integer limit(final int value) {
        return value == Mapping.UNLIMITED ? null : value;
    }

    private static Map<String, Object> stored(final Mapping mapping, final Outcome outcome) {
        if (outcome == Outcome.CONFLICT) {
            throw new Failure(
                    "another mapping already reads that source for this function or consumer group; see 'berth mappings list'");
        }
        EventSettings.require(
                outcome,
                AdminSession.noFunction(
                        mapping.target().tenant(), mapping.target().qualifiedName()));
        return reportOf(new MappingInfo(mapping, false, "", 0, 0));
    }

    @Command(
            name = "create",
            description =
                    "Creates an event source mapping. An operator must have named its broker with 'berth brokers add'.")
    static final class CreateCommand extends TenantCommand {
        @Parameters(paramLabel = "NAME", description = TARGET_HELP)
        private String function;

        @Option(
                names = "--queue",
                paramLabel = "QUEUE",
                description = "The name or ARN of an SQS queue.")
        private String queue;

        @Option(names = "--topic", paramLabel = "TOPIC", description = "The name of a Kafka topic.")
        private String topic;

        @Option(
                names = "--broker",
                paramLabel = "BROKER",
                description = "The broker that has it, if the tenant has several of that kind.")
        private String broker;

        @Option(
                names = "--group",
                paramLabel = "GROUP",
                description =
                        "For Kafka: the consumer group that keeps the offsets (default: the mapping's ID).")
        private String group;

        @Option(
                names = "--from-oldest",
                description =
                        "For Kafka: a new group also gets the records that the topic already has.")
        private boolean fromOldest;

        @Mixin private MappingOptions options;

        @Override
        Map<String, ?> ask() {
            Checks.check(
                    (queue == null) != (topic == null),
                    "give either --queue QUEUE or --topic TOPIC");
            Checks.check(
                    topic != null || group == null && !fromOldest,
                    "--group and --from-oldest apply only to --topic");
            final Target target = target(function);
            final UUID id = UUID.randomUUID();
            final Mapping.Source source =
                    queue == null ? ofTopic(target.tenant(), id) : ofQueue(target.tenant());
            final Mapping mapping =
                    options.applyTo(
                            new Mapping(
                                    id,
                                    target,
                                    source,
                                    Mapping.Batching.of(source.kind()),
                                    true,
                                    "",
                                    0),
                            target);
            return show(stored(mapping, storeToChange().sources().createMapping(mapping)));
        }

        private Mapping.Source ofTopic(final String tenant, final UUID id) {
            return new Mapping.Source(
                    Broker.Kind.KAFKA,
                    choose(tenant, Broker.Kind.KAFKA).address(),
                    topic,
                    Objects.toString(group, id.toString()),
                    fromOldest ? Mapping.Source.OLDEST : Mapping.Source.LATEST);
        }

        private Mapping.Source ofQueue(final String tenant) {
            Checks.check(
                    queue.startsWith("arn:") || queue.matches("[\\w-]{1,80}(\\.fifo)?"),
                    "--queue takes the queue's name or ARN, not its URL");
            return Mapping.Source.ofQueue(
                    queue.startsWith("arn:")
                            ? queue
                            : Arn.of("sqs", choose(tenant, Broker.Kind.SQS).region(), queue));
        }

        private Broker choose(final String tenant, final Broker.Kind kind) {
            final List<Broker> own =
                    store().sources().brokers(tenant).stream()
                            .filter(
                                    one ->
                                            one.kind() == kind
                                                    && (broker == null
                                                            || broker.equals(one.name())))
                            .toList();
            Checks.check(
                    !own.isEmpty(),
                    "tenant %s has no such broker; an operator can name one with 'berth brokers add NAME --%s ...'"
                            .formatted(tenant, Choices.nameOf(kind)));
            Checks.check(
                    own.size() == 1,
                    "give --broker with one of: "
                            + own.stream().map(Broker::name).collect(Collectors.joining(", ")));
            return own.get(0);
        }
    }

    /** A command that acts on one mapping. */
    abstract static class NamedCommand extends TenantCommand {
        @Parameters(paramLabel = "ID", description = "The mapping's ID.")
        private String id;

        final MappingInfo find() {
            return store().sources().mappings(tenant()).stream()
                    .filter(info -> info.mapping().id().toString().equalsIgnoreCase(id.strip()))
                    .findFirst()
                    .orElseThrow(
                            () ->
                                    new Failure(
                                            "tenant %s has no mapping %s; see 'berth mappings list'"
                                                    .formatted(tenant(), PlainText.printable(id))));
        }
    }

    @Command(
            name = "update",
            description = "Changes a mapping. Omitted settings keep their values.")
    static final class UpdateCommand extends NamedCommand {
        @Option(
                names = "--function",
                paramLabel = "NAME",
                description = "Another function of the tenant, as NAME[:QUALIFIER].")
        private String function;

        @Mixin private MappingOptions options;

        @Override
        Map<String, ?> ask() {
            final Mapping old = find().mapping();
            final Mapping mapping =
                    options.applyTo(
                            old, function == null ? old.target() : Target.of(tenant(), function));
            return show(stored(mapping, storeToChange().sources().updateMapping(mapping)));
        }
    }

    @Command(name = "list", description = "Lists a tenant's mappings and how they are doing.")
    static final class ListMappingsCommand extends TenantCommand {
        @Override
        Map<String, ?> ask() {
            final List<Map<String, Object>> mappings =
                    store().sources().mappings(tenant()).stream()
                            .map(MappingsCommand::reportOf)
                            .toList();
            if (mappings.isEmpty()) {
                out.println("tenant " + tenant() + " has no mappings");
            } else {
                TextTable.of(mappings)
                        .column("ID", row -> row.get("id"))
                        .column("FUNCTION", row -> EventReports.text(row.get("function")))
                        .column(
                                "SOURCE",
                                row ->
                                        EventReports.text(
                                                Objects.requireNonNullElse(
                                                        row.get("topic"), row.get("source"))))
                        .column("ENABLED", row -> row.get("enabled"))
                        .column("PROCESSED", row -> row.get("processed"))
                        .column("RESULT", row -> EventReports.text(row.get("result")))
                        .print(out);
            }
            return Map.of("mappings", mappings);
        }
    }

    @Command(name = "show", description = "Shows a mapping's settings and how it is doing.")
    static final class ShowCommand extends NamedCommand {
        @Override
        Map<String, ?> ask() {
            return show(reportOf(find()));
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a mapping. The records stay with their broker.")
    static final class DeleteCommand extends NamedCommand {
        @Override
        Map<String, ?> ask() {
            final UUID id = find().mapping().id();
            EventSettings.require(
                    storeToChange().sources().deleteMapping(tenant(), id),
                    "the mapping is already deleted");
            out.println("mapping " + id + " is deleted");
            return Map.of("id", id.toString(), "deleted", true);
        }
    }
}
