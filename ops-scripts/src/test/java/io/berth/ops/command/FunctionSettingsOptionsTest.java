package io.berth.ops.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.errors.UserError;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.CodeContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FunctionSettingsOptionsTest {
    private static final FunctionSettings STORED =
            new FunctionSettings(
                    "shop",
                    "cart",
                    SandboxKind.HANDLER,
                    "/a.jar#a.B",
                    1_000_000,
                    2_000_000,
                    3_000_000,
                    512,
                    50,
                    7,
                    3,
                    4,
                    "gpu");

    private static FunctionSettingsOptions given(final String... args) {
        final FunctionSettingsOptions options =
                BookingOptionsTest.given(new FunctionSettingsOptions(), args);
        options.check();
        return options;
    }

    private static FunctionInfo info(final FunctionSettings settings) {
        return new FunctionInfo(1, settings, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    @Test
    void shouldKeepWhatIsNotGiven() {
        assertEquals(STORED, given().laidOn(STORED));
        assertEquals(STORED.with(s -> s.memoryMb = 256), given("--memory", "256").laidOn(STORED));
    }

    @Test
    void shouldCallTheCodeByWhatItsJarHolds(@TempDir final Path directory) throws IOException {
        final Path jar = Files.writeString(directory.resolve("f.jar"), "one");
        final String before = given("--handler", jar + "#t.F").laidOn(STORED).code();
        assertEquals(jar + "#t.F", CodeContent.without(before));
        assertEquals(before, given("--handler", jar + "#t.F").laidOn(STORED).code());

        Files.writeString(jar, "two");
        assertNotEquals(before, given("--handler", jar + "#t.F").laidOn(STORED).code());

        Files.delete(jar);
        assertEquals(jar + "#t.F", given("--handler", jar + "#t.F").laidOn(STORED).code());
    }

    @Test
    void shouldTakeAwayWhatIsSetToNone() {
        final FunctionSettings settings =
                given("--reserved", "none", "--scale-up", "None", "--label", "").laidOn(STORED);

        assertEquals(FunctionSettings.NONE_RESERVED, settings.reservedConcurrency());
        assertEquals(0, settings.scaleUpSize());
        assertEquals("", settings.labels());
    }

    @Test
    void shouldRefuseWhatIsOutOfRange() {
        assertThrows(UserError.class, () -> given("--reserved", "4294967295"));
        assertThrows(UserError.class, () -> given("--scale-up", "0"));
        assertThrows(UserError.class, () -> given("--timeout", "0ms"));
        assertThrows(UserError.class, () -> given("--per-sandbox", "0"));
        assertThrows(UserError.class, () -> given("--per-sandbox", "65"));
    }

    @Test
    void shouldSayWhatSettingsMadeAnewChange() {
        final FunctionSettings wanted =
                given("--memory", "256").laidOn(FunctionSettings.defaults("shop", "cart"));

        assertEquals(
                List.of(
                        "changed: kind is SYNTHETIC, was HANDLER",
                        "changed: code is none, was /a.jar#a.B",
                        "changed: memory is 256 MB, was 512 MB",
                        "changed: timeout is 30s, was 1ms",
                        "changed: keep-alive is 10m, was 2ms",
                        "changed: expected start-up is 250ms, was 3ms",
                        "changed: reserved concurrency is none, was 50",
                        "changed: provisioned concurrency is 0, was 3",
                        "changed: queue limit is 1000, was 7",
                        "changed: scale-up limit is none, was 4",
                        "changed: labels is none, was gpu"),
                FunctionText.changes(info(STORED), info(wanted), null));
    }

    @Test
    void shouldKeepCodeAndRuntimeLabelWhenCreatedAgainWithoutCode() {
        final FunctionSettings stored =
                STORED.with(
                        s -> {
                            s.kind = SandboxKind.PROCESS;
                            s.code = "a".repeat(64);
                            s.labels = "gpu,runtime=node";
                        });

        final FunctionSettings defaults = FunctionSettings.defaults("shop", "cart");

        assertEquals(
                defaults.with(
                        s -> {
                            s.kind = SandboxKind.PROCESS;
                            s.code = stored.code();
                            s.labels = "runtime=node";
                        }),
                FunctionUpdate.withCodeOf(stored, defaults, given()));
    }
}
