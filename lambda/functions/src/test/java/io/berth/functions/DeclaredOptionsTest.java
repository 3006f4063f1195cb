package io.berth.functions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.FunctionRuntime;
import io.berth.code.LogSettings;
import io.berth.code.Manifest;
import io.berth.code.SandboxOptions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeclaredOptionsTest {
    private static final Manifest OLD =
            legacy(
                    "{'Role':'r','Runtime':'python3.12','Architectures':['arm64'],'EphemeralStorage':{'Size':2048},"
                            + "'LoggingConfig':{'LogFormat':'JSON','LogGroup':'/aws/lambda/f','ApplicationLogLevel':'debug'}}");
    private static final SandboxOptions STORED =
            new SandboxOptions(
                    true,
                    "python3.12",
                    "arm64",
                    2048,
                    new LogSettings(true, "DEBUG", "INFO", ""),
                    List.of());

    private static Manifest legacy(final String attribute) {
        return new Manifest(
                "t",
                FunctionRuntime.PYTHON,
                "0".repeat(64),
                1,
                "a.b",
                Map.of(),
                attribute.isEmpty() ? Map.of() : Map.of("lambda", attribute.replace('\'', '"')),
                SandboxOptions.LEGACY);
    }

    @Test
    void shouldShowWhatReleaseTwoStoredWithoutGivingItEffect() {
        final DeclaredOptions options = new DeclaredOptions("f:3", OLD);
        assertEquals(STORED, options.declared());
        assertEquals(OLD, options.applyTo(OLD));
        assertTrue(
                options.warnings()
                        .get(1)
                        .endsWith(
                                ": runtime python3.12, architecture arm64, ephemeral storage, logging"),
                options.warnings()::toString);
    }

    @Test
    void shouldGiveEffectOnlyToTheSettingThatIsSetAgain() {
        final DeclaredOptions options = new DeclaredOptions("f", OLD);
        options.set(draft -> draft.tmpMb = 1024);
        final Manifest changed = options.applyTo(OLD);
        assertEquals(SandboxOptions.LEGACY.with(draft -> draft.tmpMb = 1024), changed.options());
        assertEquals(
                STORED.with(draft -> draft.tmpMb = 1024),
                new DeclaredOptions("f", changed).declared());
    }

    @Test
    void shouldForgetAStoredSettingThatIsReset() {
        final DeclaredOptions options = new DeclaredOptions("f", OLD);
        options.set(
                draft -> {
                    draft.runtimeName = "";
                    draft.architecture = "";
                    draft.tmpMb = SandboxOptions.DEFAULT_TMP_MB;
                    draft.logging = LogSettings.TEXT;
                });
        assertEquals(
                SandboxOptions.LEGACY, new DeclaredOptions("f", options.applyTo(OLD)).declared());
    }

    @Test
    void shouldGiveEffectToEverythingWithNewCode() {
        final DeclaredOptions options = new DeclaredOptions("f", OLD);
        options.deployNewCode();
        assertEquals(STORED.with(draft -> draft.isLegacy = false), options.applyTo(OLD).options());
        assertEquals(List.of(), options.warnings());
    }

    @Test
    void shouldKeepSettingsThroughAChangeByAFrontEndOfReleaseTwo() {
        final DeclaredOptions options = new DeclaredOptions("f", null);
        options.set(
                draft -> {
                    draft.runtimeName = STORED.runtimeName();
                    draft.architecture = STORED.architecture();
                    draft.tmpMb = STORED.tmpMb();
                    draft.logging = STORED.logging();
                });
        final Manifest rewritten = options.applyTo(legacy("")).with(SandboxOptions.LEGACY);
        assertEquals(STORED, new DeclaredOptions("f", rewritten).declared());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "no JSON",
                "{'Runtime':'nodejs20.x'}",
                "{'Runtime':7,'Architectures':'z80','EphemeralStorage':{'Size':1},'LoggingConfig':[]}"
            })
    void shouldIgnoreWhatDoesNotFit(final String attribute) {
        final DeclaredOptions options = new DeclaredOptions("f", legacy(attribute));
        assertEquals(SandboxOptions.LEGACY, options.declared());
        assertEquals(1, options.warnings().size());
    }
}
