package io.berth.front.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.aws.FunctionName;
import io.berth.json.Json;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyRoutesTest {
    @ParameterizedTest
    @CsvSource({"eu-west-1,eu-west-1", "us-east-1,ap-south-1", "local,ap-south-1"})
    void shouldNameTheResourceInItsOwnRegionOrElseTheCallers(final String own, final String shown) {
        final FunctionName name = new FunctionName("shop", "ap-south-1", "f", "live");
        final Input input =
                new Input(Json.object().put("Principal", "*").put("Action", "lambda:*"));

        assertEquals(
                "arn:aws:lambda:" + shown + ":000000000000:function:f:live",
                PolicyRoutes.statement("s", name.shownIn(own), input).path("Resource").asText());
    }
}
