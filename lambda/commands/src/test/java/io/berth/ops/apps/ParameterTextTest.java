package io.berth.ops.apps;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.errors.UserError;
import io.berth.templates.project.ParameterOverrides;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ParameterTextTest {
    private static final Map<String, String> VALUES =
            Map.of("Queue.Arn", "a=b", "Title", "two words");

    @TempDir private Path dir;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Queue.Arn=a=b Title=two words",
                " Queue.Arn='a=b'  Title=\"two words\" ",
                "Title=two\\ words\nQueue.Arn=a=b",
                "ParameterKey=Title,ParameterValue='two words' ParameterKey=Queue.Arn, ParameterValue=a=b",
                "ParameterKey=Old,UsePreviousValue=true Queue.Arn=a=b 'Title=two words'"
            })
    void shouldReadOverridesAsPeopleTypeThem(final String text) {
        assertEquals(VALUES, ParameterOverrides.parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFF# values\r\nQueue.Arn = a=b\r\nTitle=\"two words\"\r\n",
                "\uFEFF{\"Queue.Arn\": \"a=b\", \"Title\": \"two words\"}",
                "{\"Parameters\": {\"Queue.Arn\": \"a=b\", \"Title\": \"two words\"}}",
                "[\"Queue.Arn=a=b\", {\"ParameterKey\": \"Title\", \"ParameterValue\": \"two words\"}]"
            })
    void shouldReadFilesAsPeopleSaveThem(final String text) throws IOException {
        assertEquals(VALUES, ParameterText.ofFile(Files.writeString(dir.resolve("values"), text)));
    }

    @Test
    void shouldRefuseWithoutShowingAValue() throws IOException {
        assertEquals(
                "a parameter must have the form NAME=VALUE",
                assertThrows(UserError.class, () -> ParameterOverrides.parse("secret"))
                        .getMessage());
        assertEquals(
                "the value of a parameter has no closing \": add it",
                assertThrows(UserError.class, () -> ParameterOverrides.parse("A=\"secret"))
                        .getMessage());
        final Path file = Files.writeString(dir.resolve("values"), "{\n\"A\": secret}");
        assertEquals(
                file + ", line 2: this is not valid JSON",
                assertThrows(UserError.class, () -> ParameterText.ofFile(file)).getMessage());
    }
}
