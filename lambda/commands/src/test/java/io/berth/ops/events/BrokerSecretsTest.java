package io.berth.ops.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.errors.UserError;
import io.berth.events.Broker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerSecretsTest {
    @TempDir private Path home;

    private Map<String, String> read(final Broker.Kind kind, final String text) throws IOException {
        return BrokerSecrets.read(Files.writeString(home.resolve("secrets"), text), kind);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "aws_access_key_id=id\naws_secret_access_key=a/b+c",
                "\uFEFFAccess key ID,Secret access key\r\nid,a/b+c\r\n",
                "User name;Access key ID;Secret access key\n\"ann\";\"id\";\"a/b+c\"\n\n",
                "\uFEFF[default]\r\naws_access_key_id = id \r\naws_secret_access_key = a/b+c\r\nregion = x\r\n",
                "export AWS_ACCESS_KEY_ID=\"id\"\nexport AWS_SECRET_ACCESS_KEY='a/b+c'\n"
            })
    void shouldReadAnAccessKeyAsPeopleSaveIt(final String text) throws IOException {
        assertEquals(
                Map.of(Broker.KEY_ID, "id", Broker.SECRET_KEY, "a/b+c"),
                read(Broker.Kind.SQS, text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "aws_secret_access_key=hidden",
                "[a]\naws_access_key_id=id\naws_secret_access_key=hidden\n[b]",
                "aws_access_key_id=id\naws_secret_access_key=hidden\naws_session_token=hidden"
            })
    void shouldRefuseWithoutQuotingTheFile(final String text) {
        assertFalse(
                assertThrows(UserError.class, () -> read(Broker.Kind.SQS, text))
                        .getMessage()
                        .contains("hidden"));
    }

    @Test
    void shouldKeepTheQuotesAndContinuedLinesOfKafkasProperties() throws IOException {
        assertEquals(
                Map.of("sasl.jaas.config", "Module required password=\"a #b\";"),
                read(
                        Broker.Kind.KAFKA,
                        "sasl.jaas.config=Module required \\ \r\n  password=\"a #b\";\r\n"));
    }

    @Test
    void shouldRefuseKafkasPropertiesIfThereAreNone() {
        assertThrows(UserError.class, () -> read(Broker.Kind.KAFKA, "# to do\n"));
    }
}
