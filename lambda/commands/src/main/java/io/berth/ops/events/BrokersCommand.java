package io.berth.ops.events;

import io.berth.errors.Failure;
import io.berth.events.Broker;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.functions.EventSettings;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.local.LocalMasterKey;
import io.berth.ops.output.Choices;
import io.berth.ops.output.TextTable;
import io.berth.text.PlainText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth brokers …}. */
@Command(
        name = "brokers",
        description = "Names the SQS servers and Kafka clusters that tenants may use.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    BrokersCommand.AddCommand.class,
    BrokersCommand.ListBrokersCommand.class,
    BrokersCommand.RemoveCommand.class,
    HelpCommand.class
})
public final class BrokersCommand {
    private static Map<String, Object> reportOf(final Broker broker) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("name", broker.name());
        report.put("kind", Choices.nameOf(broker.kind()));
        report.put("address", broker.address());
        report.put("region", EventReports.orNull(broker.region()));
        report.put("tenants", broker.tenants());
        return report;
    }

    @Command(
            name = "add",
            description = {
                "Adds a broker, or replaces the one with that name.",
                "Its tenants can read and write all queues or topics that its login can. It needs an operator's key."
            })
    static final class AddCommand extends StoreCommand {
        @Parameters(paramLabel = "NAME", description = "A name for the broker.")
        private String name;

        @Option(
                names = "--sqs",
                paramLabel = "URL",
                description =
                        "The endpoint of an SQS-compatible server, such as http://localhost:9324.")
        private String sqs;

        @Option(
                names = "--region",
                paramLabel = "REGION",
                description =
                        "With --sqs: its region (default: us-east-1). Among several brokers, a queue's ARN chooses by it.")
        private String region;

        @Option(
                names = "--kafka",
                paramLabel = "HOST:PORT",
                description = "Kafka's bootstrap servers, separated by commas.")
        private String kafka;

        @Option(
                names = "--secrets",
                paramLabel = "FILE",
                description =
                        "For SQS, a file with aws_access_key_id and aws_secret_access_key. For Kafka, the properties of its client, such as sasl.jaas.config.")
        private Path secrets;

        @Option(
                names = "--tenant",
                paramLabel = "TENANT",
                description =
                        "A tenant that may use the broker; repeat it for several (default: default).")
        private List<String> tenants = new ArrayList<>();

        @Override
        Map<String, ?> ask() {
            Checks.check(
                    (sqs == null) != (kafka == null), "give either --sqs URL or --kafka HOST:PORT");
            Checks.check(region == null || sqs != null, "--region applies only to --sqs");
            final List<String> allowed = tenants.isEmpty() ? List.of("default") : tenants;
            final Broker.Kind kind = sqs == null ? Broker.Kind.KAFKA : Broker.Kind.SQS;
            final Map<String, String> login =
                    secrets == null ? Map.of() : BrokerSecrets.read(secrets, kind);
            final Broker broker =
                    sqs == null
                            ? new Broker(
                                    name, kind, kafka.replaceAll("\\s", ""), "", allowed, login)
                            : new Broker(
                                    name,
                                    kind,
                                    sqs.strip(),
                                    Objects.toString(region, Target.DEFAULT_REGION),
                                    allowed,
                                    login);
            if (!login.isEmpty() && connection.isLocal()) {
                LocalMasterKey.ensure(connection.localCluster());
            }
            final Outcome outcome = storeToChange().sources().putBroker(broker);
            if (outcome == Outcome.CONFLICT) {
                throw new Failure(
                        broker.kind() == Broker.Kind.SQS
                                ? "the tenant already has an SQS broker in that region, and a queue's ARN could mean either: give another --region"
                                : "the tenant already has a broker with one of those servers; see 'berth brokers list'");
            }
            EventSettings.require(outcome, "");
            return show(reportOf(broker));
        }
    }

    @Command(name = "list", description = "Lists the brokers, without their secrets.")
    static final class ListBrokersCommand extends StoreCommand {
        @Option(
                names = "--tenant",
                paramLabel = "TENANT",
                description =
                        "Only the brokers of this tenant, for which its owner's key is enough.")
        private String tenant = "";

        @Override
        Map<String, ?> ask() {
            final List<Broker> brokers = store().sources().brokers(tenant);
            if (brokers.isEmpty()) {
                out.println("there are no brokers; 'berth brokers add' names one");
            } else {
                TextTable.of(brokers)
                        .column("BROKER", Broker::name)
                        .column("KIND", broker -> Choices.nameOf(broker.kind()))
                        .column("ADDRESS", Broker::address)
                        .column(
                                "REGION",
                                broker -> EventReports.text(EventReports.orNull(broker.region())))
                        .column(
                                "TENANTS",
                                broker -> EventReports.text(String.join(",", broker.tenants())))
                        .print(out);
            }
            return Map.of("brokers", brokers.stream().map(BrokersCommand::reportOf).toList());
        }
    }

    @Command(name = "remove", description = "Removes a broker. Its mappings stop, and show why.")
    static final class RemoveCommand extends StoreCommand {
        @Parameters(paramLabel = "NAME", description = "The broker.")
        private String name;

        @Override
        Map<String, ?> ask() {
            EventSettings.require(
                    storeToChange().sources().deleteBroker(name),
                    "there is no broker "
                            + PlainText.printable(name)
                            + "; see 'berth brokers list'");
            out.println("broker " + name + " is removed");
            return Map.of("name", name, "removed", true);
        }
    }
}
