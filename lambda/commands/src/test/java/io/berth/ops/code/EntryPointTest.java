package io.berth.ops.code;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.LogSettings;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EntryPointTest {
    @Test
    void shouldNameTheRuntimeWithItsVersionIfItHasOne() {
        final Manifest plain =
                new Manifest(
                        "shop",
                        FunctionRuntime.PYTHON,
                        "0".repeat(64),
                        1,
                        "a.handler",
                        Map.of(),
                        Map.of());
        final Manifest versioned =
                plain.with(
                        new SandboxOptions(
                                "python3.12",
                                "",
                                SandboxOptions.DEFAULT_TMP_MB,
                                LogSettings.TEXT,
                                List.of()));

        assertEquals("--runtime python --handler a.handler", EntryPoint.optionsOf(plain));
        assertEquals("--runtime python3.12 --handler a.handler", EntryPoint.optionsOf(versioned));
    }
}
