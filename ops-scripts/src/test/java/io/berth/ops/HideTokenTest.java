package io.berth.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.testing.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HideTokenTest {
    /** Prints what other users can see of it, and then its standard input. */
    private static final String SCRIPT =
            """
            source src/main/dist/bin/hide-token.bash
            hide_token "$@"
            tr '\\0' ' ' </proc/$$/cmdline | cut -d ' ' -f 3- | tr -d '\\n'
            [[ $* != *'--token-file -'* ]] || echo "<$(cat)"
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        join berth-token-a                      | join --token-file - <berth-token-a
        join --zone 1 berth-token-a --memory 9  | join --zone 1 --token-file - --memory 9 <berth-token-a
        join --token-file berth-token-a.txt     | join --token-file berth-token-a.txt
        token revoke berth-token-a              | token revoke berth-token-a
        """)
    void shouldMoveAJoinTokenToStandardInput(
            final String typed, final String seen, @TempDir final Path directory)
            throws IOException {
        final Path script = Files.writeString(directory.resolve("berth"), SCRIPT);

        assertEquals(seen, Program.of("bash", script, typed.split(" ")).ok().strip());
    }
}
