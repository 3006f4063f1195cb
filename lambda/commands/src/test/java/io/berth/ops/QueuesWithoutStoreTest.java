package io.berth.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.state.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A template with a queue still deploys where the cluster cannot create the queue. */
class QueuesWithoutStoreTest {
    private static final String DEPLOY = "deploy --name shop --no-start-check";

    @TempDir private Path directory;

    private Path template(final String variables) throws IOException {
        return Files.writeString(
                directory.resolve("template.yaml"),
                """
                Resources:
                  Jobs: {Type: AWS::SQS::Queue}
                  Fn:
                    Type: AWS::Serverless::Function
                    Properties: {Runtime: python3.11, Handler: app.handler, CodeUri: code, Environment: {Variables: {%s}}}
                """
                        .formatted(variables));
    }

    @Test
    void shouldLeaveTheQueueOutAndAskForItsValues() throws IOException {
        final String remedy = "and then an SQS broker with 'berth brokers add NAME --sqs URL'";
        MemoryCluster.writeCode(directory);
        try (MemoryCluster cluster = new MemoryCluster(FeatureLevel.NEWEST)) {
            cluster.hasEventStore = false;
            final String unused = cluster.berth(DEPLOY, template("")).ok().out();
            assertTrue(unused.contains(remedy), unused);

            final Path referring = template("URL: !Ref Jobs");
            final MemoryCluster.Result asked = cluster.berth(DEPLOY, referring);
            assertEquals(2, asked.status());
            assertTrue(asked.out().contains(remedy), asked::toString);

            cluster.berth(DEPLOY + " --parameter Jobs=http://own/jobs", referring).ok();
            assertTrue(cluster.berth(DEPLOY, referring).out().contains("Nothing changed"));
            assertEquals(
                    "http://own/jobs",
                    cluster.shown("shop-Fn").json().at("/Environment/Variables/URL").asText());
        }
    }
}
