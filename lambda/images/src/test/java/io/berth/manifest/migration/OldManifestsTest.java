package io.berth.manifest.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.manifest.LogSettings;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OldManifestsTest {
    private static final String API =
            "{'Role':'r','Runtime':'python3.12','Architectures':['arm64'],'EphemeralStorage':{'Size':2048},"
                    + "'LoggingConfig':{'LogFormat':'JSON','LogGroup':'g','ApplicationLogLevel':'debug'}}";

    private static Manifest parse(final String api, final String more) throws IOException {
        final String attribute =
                api.isEmpty() ? "" : ",'attributes.lambda':'" + api.replace("'", "\\'") + "'";
        return Manifest.parse(
                ("{'tenant':'shop','runtime':'python','archive':'"
                                + "0".repeat(64)
                                + "','archiveBytes':'1','handler':'a.b'"
                                + attribute
                                + more
                                + "}")
                        .replace('\'', '"')
                        .getBytes(UTF_8));
    }

    @Test
    void shouldGiveEffectToTheOptionsThatReleaseTwoStored() throws IOException {
        final Manifest manifest = parse(API, "");

        assertEquals(
                new SandboxOptions(
                        "python3.12",
                        "arm64",
                        2048,
                        new LogSettings(true, "DEBUG", "INFO", "g"),
                        List.of()),
                manifest.options());
        assertEquals(manifest, Manifest.parse(manifest.toBytes()));
    }

    @Test
    void shouldKeepTheOptionsThatALaterReleaseAdded() throws IOException {
        assertEquals(
                "x86_64",
                parse(API.replace("arm64", "x86_64"), ",'architecture':'x86_64'")
                        .options()
                        .architecture());
    }

    @Test
    void shouldLeaveANewerManifestAlone() throws IOException {
        assertEquals(SandboxOptions.DEFAULTS, parse(API, ",'legacy':'false'").options());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "no JSON",
                "{'Runtime':'nodejs20.x'}",
                "{'Runtime':7,'Architectures':'z80','EphemeralStorage':{'Size':1},'LoggingConfig':[]}"
            })
    void shouldIgnoreWhatDoesNotFit(final String api) throws IOException {
        assertEquals(SandboxOptions.DEFAULTS, parse(api, "").options());
    }
}
