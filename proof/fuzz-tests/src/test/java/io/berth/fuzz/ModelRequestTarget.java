package io.berth.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.front.openai.Conversations;
import io.berth.front.openai.RequestFields;
import io.berth.front.openai.TokenCounter;
import io.berth.json.Json;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The scanner of OpenAI's requests never throws, and finds the model that a JSON parser finds. */
public final class ModelRequestTarget {
    private ModelRequestTarget() {}

    static List<byte[]> seeds() {
        return Stream.of(
                        "{'messages':[{'role':'user','content':'a\\'b\\\\'},{'role':'assistant','x':[{}]}],'model':'m\\u0041'}",
                        "{ 'model' : 'a' , 'prompt' : ['b'] , 'input' : [1, {'role': 2}] }")
                .map(seed -> seed.replace('\'', '"').getBytes(UTF_8))
                .toList();
    }

    public static void fuzzerTestOneInput(final byte[] input) {
        final RequestFields fields = RequestFields.of(input);
        new Conversations().begin(fields);
        final TokenCounter tokens = new TokenCounter();
        tokens.add(Unpooled.wrappedBuffer(input));
        tokens.count();
        final JsonNode model;
        try {
            model = Json.MAPPER.readTree(new String(input, UTF_8)).path("model");
        } catch (final IOException notJson) {
            return;
        }
        Findings.check(
                input.length > 2_048 || Objects.equals(model.textValue(), fields.model()),
                "the scanner finds another model");
    }
}
