package io.berth.registry.join;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.control.ControlJson;
import io.berth.registry.join.JoinMessages.Admission;
import io.berth.tls.LinkSettings;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class JoinMessagesTest {
    @Test
    void shouldTakeAClusterOfRelease04ToHaveLinksOff() throws IOException {
        final String released =
                """
                {"nodes": [], "missing": [], "authority": "", "domain": "", "frontEnd": "", "masterKey": "", "replacement": ""}
                """;

        assertEquals(
                LinkSettings.OFF,
                ControlJson.read(released.getBytes(UTF_8), Admission.class).linkSettings());
    }
}
