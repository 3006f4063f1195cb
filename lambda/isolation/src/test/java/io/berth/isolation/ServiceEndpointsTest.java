package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServiceEndpointsTest {
    private static final String SERVICES = "berth.worker.service.endpoints";
    private static final String FRONT_END = "berth.worker.endpoint.url";
    private static final String SCOPE = "berth.worker.endpoint.scope";

    private final Properties file = new Properties();
    private ProcessProperties properties;

    private Map<String, String> variablesFor(final Map<String, String> own) {
        properties = new ProcessProperties(file, Map.of(), new Properties());
        return ServiceEndpoints.of(properties).variablesFor(own, URI::getHost);
    }

    @Test
    void shouldGiveEachServiceItsVariableHoweverItIsSpelled() {
        file.put(FRONT_END, "http://front:9000");
        file.put(
                SERVICES,
                "s3 = http://a:1, Secrets-Manager=https://b/ logs=http://c;AWS_ENDPOINT_URL_SQS=http://d,");
        assertEquals(
                Map.of(
                        "AWS_ENDPOINT_URL", "front",
                        "AWS_ENDPOINT_URL_S3", "a",
                        "AWS_ENDPOINT_URL_SECRETS_MANAGER", "b",
                        "AWS_ENDPOINT_URL_CLOUDWATCH_LOGS", "c",
                        "AWS_ENDPOINT_URL_SQS", "d"),
                variablesFor(Map.of()));
        assertEquals(List.of(), List.copyOf(properties.warnings()));
    }

    @Test
    void shouldSendOnlyLambdasRequestsToTheFrontEndUnlessTheFunctionChoosesForItself() {
        file.putAll(Map.of(FRONT_END, "http://front", SCOPE, "lambda", SERVICES, "s3=http://a"));
        assertEquals(
                Map.of("AWS_ENDPOINT_URL_LAMBDA", "front", "AWS_ENDPOINT_URL_S3", "a"),
                variablesFor(Map.of()));
        assertEquals(
                Map.of("AWS_ENDPOINT_URL_LAMBDA", "front"),
                variablesFor(Map.of("AWS_ENDPOINT_URL_S3", "own")));
        assertEquals(Map.of(), variablesFor(Map.of("AWS_ENDPOINT_URL", "own")));
    }

    @Test
    void shouldRewriteOnlyTheUrlsOfQueuesOnTheSqsEndpoint() {
        file.put(SERVICES, "sqs=http://127.0.0.1:9324/");
        final String others = "http://localhost:9325/000000000000/a http://localhost:9324/page";
        assertEquals(
                Map.of("QUEUES", "[\"http://host:9324/000000000000/a$\"]", "OTHERS", others),
                ServiceEndpoints.of(new ProcessProperties(file, Map.of(), new Properties()))
                        .withQueueUrls(
                                Map.of(
                                        "QUEUES",
                                        "[\"http://localhost:9324/000000000000/a$\"]",
                                        "OTHERS",
                                        others),
                                url -> url.toString().replaceFirst("localhost|127.0.0.1", "host")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://a", "s3", "s3=a:9000", "=http://a", "s3=http://a,S3=http://b"})
    void shouldRefuseAListThatIsNotOneUrlForEachService(final String list) {
        file.put(SERVICES, list);
        final String said =
                assertThrows(ConfigurationException.class, () -> variablesFor(Map.of()))
                        .getMessage();
        assertTrue(said.matches(SERVICES + "=.* is not allowed: expected .*"), said);
    }

    @ParameterizedTest
    @CsvSource({
        SERVICES + ",dynamo=http://a,SDKs may ignore AWS_ENDPOINT_URL_DYNAMO",
        SERVICES + ",s3=http://s3.localhost:9000,write 127.0.0.1",
        SCOPE + ",lambda,has no effect without"
    })
    void shouldWarnOfASettingThatWouldNotWork(
            final String key, final String value, final String said) {
        file.put(key, value);
        variablesFor(Map.of());
        assertTrue(
                properties.warnings().toString().contains(said), properties.warnings().toString());
    }
}
