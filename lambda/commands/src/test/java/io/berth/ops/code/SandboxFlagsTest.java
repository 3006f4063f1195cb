package io.berth.ops.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.functions.DeclaredOptions;
import io.berth.manifest.LogSettings;
import io.berth.manifest.SandboxOptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class SandboxFlagsTest {
    private final DeclaredOptions options = new DeclaredOptions("f", null);

    private SandboxOptions after(final String arguments) {
        CommandLine.populateCommand(new SandboxFlags(), arguments.split(" ")).applyTo(options);
        return options.declared();
    }

    @Test
    void shouldTakeCommonSpellingsAndKeepWhatIsNotGiven() {
        after("--architecture AArch64 --ephemeral-storage 2GB --log-format JSON --log-group a/b");
        assertEquals(
                new SandboxOptions(
                        "",
                        "arm64",
                        2048,
                        new LogSettings(true, "WARN", "DEBUG", "a/b"),
                        List.of()),
                after("--log-level warning --system-log-level Debug"));
        assertEquals(
                SandboxOptions.DEFAULTS,
                after(
                        "--architecture any --ephemeral-storage 512 --log-format text --log-group /aws/lambda/f"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    --architecture arm | --architecture must be one of x86_64, arm64, any, not 'arm'
                    --ephemeral-storage 100 | ephemeral storage must be 512 to 10240 MB, not 100
                    --log-level debug | log levels apply only to JSON logs: add --log-format json
                    --log-format json --system-log-level error | --system-log-level must be one of debug, info, warn, not 'error'
                    --log-group a:b | --log-group takes at most 512 letters, digits and the characters . - _ / #
                    """)
    void shouldRefuseWhatCannotWork(final String arguments, final String message) {
        assertEquals(
                message, assertThrows(RuntimeException.class, () -> after(arguments)).getMessage());
    }
}
