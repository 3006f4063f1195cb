package io.berth.logs.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeErrorsTest {
    private static final String START = "2026-01-02T03:04:05.678Z\tid-1\tERROR\t";

    @Test
    void shouldShowTheTraceAndThePropertiesOfAnError() {
        final String json =
                "{'errorType':'Error','errorMessage':'a','code':7,'inner':{'stack':['TypeError: b']},'stack':['Error: a','    at f']}";

        assertEquals(
                List.of(START + "Error: a", "    at f", "  code: 7", "  inner: TypeError: b"),
                NodeErrors.unfold(START + "Invoke Error \t" + json.replace('\'', '"')));
    }

    @Test
    void shouldSayThatAnErrorWasNotCaught() {
        assertEquals(
                List.of(START + "Uncaught Error: a"),
                NodeErrors.unfold(START + "Uncaught Exception \t{\"stack\":[\"Error: a\"]}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"stack\":[\"a\"]}", "Invoke Error \t{cut}", "Invoke Error \t{}"})
    void shouldLeaveOtherLinesAlone(final String message) {
        assertEquals(List.of(START + message), NodeErrors.unfold(START + message));
    }
}
