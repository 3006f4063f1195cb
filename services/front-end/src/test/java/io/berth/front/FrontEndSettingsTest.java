package io.berth.front;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.config.ConfigurationException;
import io.berth.config.LocalUsers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrontEndSettingsTest {
    @TempDir private Path dir;

    private LocalUsers usersWith(final String line) throws IOException {
        final Path file =
                Files.writeString(
                        dir.resolve("front-end.properties"),
                        "berth.cluster.ingress=127.0.0.1:20110\n" + line);
        return FrontEndSettings.load(file, warning -> {}).users();
    }

    @EnabledOnOs(OS.LINUX)
    @ParameterizedTest
    @CsvSource({
        "'',true,true",
        "'berth.front.allowed.users = 1001, 1002 ',true,false",
        "berth.front.allowed.users=all,false,false",
        "berth.front.access=cluster,false,false"
    })
    void shouldServeOtherUsersOnlyWithAccessKeysOrIfTheyAreAllowed(
            final String line, final boolean isRestricted, final boolean isOwnerOnly)
            throws IOException {
        final LocalUsers users = usersWith(line);

        assertEquals(isRestricted, users.isRestricted());
        assertEquals(isOwnerOnly, users.isOwnerOnly());
    }

    @Test
    void shouldAskForAUsersIdInPlaceOfItsName() {
        assertHas(
                assertThrows(
                                ConfigurationException.class,
                                () -> usersWith("berth.front.allowed.users=ann"))
                        .getMessage(),
                "id -u NAME");
    }
}
