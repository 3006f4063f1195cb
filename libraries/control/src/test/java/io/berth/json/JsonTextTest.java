package io.berth.json;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class JsonTextTest {
    @Test
    void shouldWriteNestedObjectsDurationsAndNull() {
        assertEquals(
                "{\"metrics\":{\"durationMs\":1.234},\"empty\":{},\"none\":null,\"text\":\"a\\n\"}",
                new JsonText()
                        .put("metrics", new JsonText().putMillis("durationMs", 1_234_567))
                        .put("empty", new JsonText())
                        .put("none", (String) null)
                        .putJson("text", JsonText.quoted("a\n"))
                        .toString());
    }

    @Test
    void shouldWriteWhatJacksonReadsBackForAnyText() throws IOException {
        final Random random = new Random(34);
        for (int i = 0; i < 2_000; i++) {
            final String text =
                    random.ints(random.nextInt(12), 0, 200)
                            .map(c -> c < 190 ? c : 0x1F600 + c)
                            .mapToObj(Character::toString)
                            .collect(Collectors.joining());
            final JsonText json = new JsonText();
            json.put("list", List.of(text, text));
            json.put("none", List.of());
            json.put("empty", Map.<String, String>of(), Function.identity());
            json.put("map", Map.of(text, text), Function.identity());
            json.put("number", i);

            assertEquals(
                    Map.of(
                            "list",
                            List.of(text, text),
                            "none",
                            List.of(),
                            "empty",
                            Map.of(),
                            "map",
                            Map.of(text, text),
                            "number",
                            i,
                            "last",
                            text),
                    Json.MAPPER.readValue(
                            json.finishWith(
                                    "last", JsonStringEncoder.getInstance().quoteAsUTF8(text)),
                            Map.class));
        }
    }
}
