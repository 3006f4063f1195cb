package io.berth.front.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.events.Mapping;
import io.berth.front.control.Input;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.json.Json;
import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
}
