package io.berth.events.sources;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.events.Broker;
import io.berth.testing.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.KafkaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaPortTest {
    private static void checkServerThatResponds(final String hex) throws IOException {
        check(ServerSocketFactory.getDefault(), hex, Map.of());
    }

    private static void check(
            final ServerSocketFactory sockets,
            final String hex,
            final Map<String, String> properties)
            throws IOException {
        try (ServerSocket server =
                sockets.createServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            new Thread(
                            () -> {
                                try (Socket socket = server.accept()) {
                                    socket.getInputStream().readNBytes(18);
                                    socket.getOutputStream().write(HexFormat.of().parseHex(hex));
                                } catch (final IOException failure) {
                                    throw new UncheckedIOException(failure);
                                }
                            })
                    .start();
            KafkaPort.checkAll(
                    new Broker(
                            "k",
                            Broker.Kind.KAFKA,
                            "127.0.0.1:" + server.getLocalPort(),
                            "",
                            List.of("shop"),
                            properties));
        }
    }

    @Test
    void shouldRefuseHttpInsideTls(@TempDir final Path directory) throws Exception {
        final Path file = directory.resolve("server.p12");
        final String password = "password";
        Program.of(
                        "",
                        Path.of(System.getProperty("java.home"), "bin", "keytool"),
                        "-genkeypair -keyalg EC -dname CN=test".split(" "),
                        List.of("-storepass", password, "-keystore", file))
                .ok();
        final KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(
                KeyStore.getInstance(file.toFile(), password.toCharArray()),
                password.toCharArray());
        final SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        final Map<String, String> properties =
                Map.of(
                        "security.protocol",
                        "SSL",
                        "ssl.truststore.location",
                        file.toString(),
                        "ssl.truststore.password",
                        password);

        assertDoesNotThrow(() -> check(tls.getServerSocketFactory(), "000001a4", properties));
        assertThrows(
                KafkaException.class,
                () -> check(tls.getServerSocketFactory(), "48545450", properties));
    }

    @ParameterizedTest
    @ValueSource(strings = {"48545450", "15030300"})
    void shouldRefuseHttpAndATlsAlert(final String response) {
        assertThrows(KafkaException.class, () -> checkServerThatResponds(response));
    }

    @ParameterizedTest
    @ValueSource(strings = {"000001a4", ""})
    void shouldLeaveKafkaAndSilenceToTheClient(final String response) {
        assertDoesNotThrow(() -> checkServerThatResponds(response));
    }
}
