package io.berth.events.sources;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.events.QueueArn;
import java.io.IOException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.sqs.SqsClient;

@Timeout(60)
class SqsResponseLimitTest {
    @ParameterizedTest
    @CsvSource({
        "endless, exceeds 64 KiB",
        "endless-error, HTTP 500",
        "compressed, Illegal character"
    })
    void shouldStopReadingAResponseThatWouldFillTheHeap(final String queue, final String problem)
            throws IOException {
        try (FakeQueueServer server = new FakeQueueServer();
                SqsClient client = SqsClients.of(server.broker())) {
            final String explanation =
                    SqsClients.explain(
                            assertThrows(
                                    RuntimeException.class,
                                    () ->
                                            SqsClients.urlOf(
                                                    client,
                                                    new QueueArn("us-east-1", "0", queue))));

            assertTrue(explanation.contains(problem), explanation);
        }
    }
}
