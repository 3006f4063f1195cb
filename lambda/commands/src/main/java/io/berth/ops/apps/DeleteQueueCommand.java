package io.berth.ops.apps;

import io.berth.deploy.AppCluster;
import io.berth.deploy.KeptQueues;
import io.berth.text.PlainText;
import java.io.IOException;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth apps delete-queue}. */
@Command(
        name = "delete-queue",
        description =
                "Deletes an SQS queue that an application created and no longer has, with its messages.")
final class DeleteQueueCommand extends AppsCommand.Subcommand {
    @Parameters(paramLabel = "QUEUE", description = "The queue's name on its broker.")
    private String name;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description =
                    "The broker's region, if several of the tenant's brokers have such a queue.")
    private String region;

    @Override
    Map<String, ?> ask(final AppCluster cluster) throws IOException {
        final String queue = name.strip();
        nameCell(connection.name());
        KeptQueues.delete(cluster, queue, region == null ? null : region.strip());
        out.println(PlainText.printable("Queue " + queue + " is deleted."));
        return AppReport.object("tenant", tenant(), "queue", queue, "deleted", true);
    }
}
