package io.berth.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RuntimeChoiceTest {
    private static final String ZEROS = "0".repeat(64);
    private static final String PLAIN = "runtime=python,runtime=provided";
    private static final Map<Character, String> WORKERS =
            Map.of(
                    'o', PLAIN,
                    'x',
                            PLAIN
                                    + ",runtime.level=3,runtime/x86_64,runtime/python3.12,runtime/python3.9",
                    'a', PLAIN + ",gpu,runtime.level=3,runtime/arm64,runtime/python3.11");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        python     | ''     | ''  | ox | '' | ''
        python3.12 | x86_64 | ''  | ox | runtime/python3.12 | ''
        python3.12 | x86_64 | ''  | xa | runtime/x86_64 runtime/python3.12 | ''
        python3.12 | ''     | runtime/python3.9 | x | runtime/python3.12 | ''
        python3.13 | ''     | ''  | x  | '' | no worker reports python3.13 (only python3.9, python3.12): run 'berth runtimes install python3.13' on each worker's host
        python3.12 | ''     | ''  | o  | '' | no worker reports python3.12: run 'berth runtimes install python3.12' on each worker's host
        python3.12 | ''     | gpu | xa | '' | no worker reports python3.12 (only python3.11): run 'berth runtimes install python3.12' on each worker's host
        python3.12 | arm64  | ''  | xa | runtime/arm64 | no worker reports python3.12 (only python3.11): run 'berth runtimes install python3.12' on each worker's host
        python     | arm64  | ''  | ox | '' | no worker reports arm64, only x86_64
        python3.12 | arm64  | ''  | '' | '' | ''
        python3.7  | ''     | ''  | o  | '' | no worker reports python3.7, which is too old for Berth: name python3.8 or newer
        ruby3.3    | ''     | ''  | x  | '' | no worker has the labels runtime=ruby, so calls fail until one does
        go1.x      | ''     | ''  | ox | '' | ''
        provided.al2023 | x86_64 | '' | x | '' | ''
        """)
    void shouldChooseWhatSomeWorkerHasAndWarnOfTheRest(
            final String name,
            final String architecture,
            final String own,
            final String workers,
            final String labels,
            final String warning) {
        final FunctionRuntime runtime = FunctionRuntime.parse(name);
        final SandboxOptions options =
                SandboxOptions.DEFAULTS.with(
                        o -> {
                            o.runtimeName = FunctionRuntime.nameWithVersion(name);
                            o.architecture = architecture;
                        });
        final RuntimeChoice choice = choose(runtime, Map.of(), options, own, workers);

        assertEquals((runtime.label() + " " + labels).strip(), String.join(" ", choice.labels()));
        assertEquals(warning, String.join("; ", choice.warnings()));
    }

    @Test
    void shouldWarnOfSettingsThatHaveNoEffect() {
        final Map<String, String> variables =
                Map.of(RuntimeChoice.WRAPPER, "/opt/w", "_HANDLER", "x");
        final String overridden = "setting _HANDLER has no effect, because workers override it";

        assertEquals(
                List.of(overridden),
                choose(FunctionRuntime.PYTHON, variables, SandboxOptions.DEFAULTS, "", "o")
                        .warnings());

        assertEquals(
                List.of(
                        "AWS_LAMBDA_EXEC_WRAPPER has no effect unless the function's own program reads it",
                        overridden),
                choose(FunctionRuntime.PROVIDED, variables, SandboxOptions.DEFAULTS, "", "x")
                        .warnings());
    }

    @ParameterizedTest
    @CsvSource({
        "' Python 3.12.1 ', python3.12",
        "python3, ''",
        "node20, nodejs20.x",
        "nodejs22.x, nodejs22.x",
        "java1.8, java8",
        "java8.al2, java8.al2",
        "Ruby3.3, ruby3.3",
        "go, go1.x",
        "provided, ''"
    })
    void shouldSpellNamesAsLambdaDoes(final String typed, final String name) {
        assertEquals(name, FunctionRuntime.nameWithVersion(typed));
    }

    private static RuntimeChoice choose(
            final FunctionRuntime runtime,
            final Map<String, String> environment,
            final SandboxOptions options,
            final String own,
            final String workers) {
        return RuntimeChoice.among(
                own,
                new Manifest("t", runtime, ZEROS, 1, "f.h", environment, Map.of(), options),
                workers.chars().mapToObj(kind -> WORKERS.get((char) kind)).toList());
    }
}
