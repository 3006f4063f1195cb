package io.berth.front.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.events.Mapping;
import io.berth.events.MappingInfo;
import io.berth.events.Target;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.json.Json;
import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MappingJsonTest {
    private static Mapping createWith(final String field, final int value) throws IOException {
        final String json =
                """
            {"FunctionName": "f", "Topics": ["t"], "StartingPosition": "LATEST", "%s": %d,
             "SelfManagedEventSource": {"Endpoints": {"KAFKA_BOOTSTRAP_SERVERS": ["k:9092"]}}}
            """
                        .formatted(field, value);
        return MappingJson.create(
                new Caller("shop", "eu-west-1", ""),
                new UUID(0, 1),
                new Input(Json.MAPPER.readTree(json)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ParallelizationFactor", "TumblingWindowInSeconds"})
    void shouldRefuseASettingOfOtherSources(final String field) {
        final LambdaError error = assertThrows(LambdaError.class, () -> createWith(field, 2));
        assertTrue(error.getMessage().contains(field), error.getMessage());
    }

    @Test
    void shouldAcceptATumblingWindowThatIsOff() throws IOException {
        assertEquals("t", createWith("TumblingWindowInSeconds", 0).source().topic());
    }

    @ParameterizedTest
    @CsvSource({"eu-west-1,eu-west-1", "us-east-1,ap-south-1", "local,ap-south-1"})
    void shouldShowItsOwnRegionInArnsOrElseTheCallers(final String own, final String shown)
            throws IOException {
        final Mapping like = createWith("BatchSize", 1);
        final Mapping mapping =
                new Mapping(
                        like.id(),
                        new Target("shop", "f", like.target().qualifier(), own),
                        like.source(),
                        like.batching(),
                        true,
                        "",
                        0);

        final JsonNode json =
                MappingJson.show(
                        new Caller("shop", "ap-south-1", ""),
                        new MappingInfo(mapping, true, "", 0, 0));

        final String prefix = "arn:aws:lambda:" + shown + ":000000000000:";
        assertEquals(prefix + "function:f", json.path("FunctionArn").asText());
        assertEquals(
                prefix + "event-source-mapping:" + mapping.id(),
                json.path("EventSourceMappingArn").asText());
    }
}
