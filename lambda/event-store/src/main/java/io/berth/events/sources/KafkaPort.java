package io.berth.events.sources;

import io.berth.events.Broker;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Checks that a port speaks Kafka's protocol. The client takes the first four bytes of any response
 * as a length and allocates that much, so a wrong port would look like a lack of memory
 * (KAFKA-4090).
 */
final class KafkaPort {
    private static final int LIMIT_MS = 2_000;
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    /** ApiVersions in version 0. The line breaks in its client ID make an HTTP server respond. */
    private static final byte[] REQUEST = {
        0, 0, 0, 14, 0, 18, 0, 0, 0, 0, 0, 0, 0, 4, '\r', '\n', '\r', '\n'
    };

    private KafkaPort() {}

    /** Checks each bootstrap server, through TLS if the broker uses it. */
    static void checkAll(final Broker broker) {
        final SSLSocketFactory tls;
        try {
            tls = tlsOf(broker.secrets());
        } catch (final KafkaException invalid) {
            // The client reports invalid properties, and resolves those that refer to other files.
            return;
        }
        List.of(broker.address().split(",")).forEach(server -> check(server, tls));
    }

    private static SSLSocketFactory tlsOf(final Map<String, String> properties) {
        if (!properties
                .getOrDefault("security.protocol", "")
                .toUpperCase(Locale.ROOT)
                .contains("SSL")) {
            return null;
        }
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new ConfigDef().withClientSslSupport().parse(properties));
            return factory.sslContext().getSocketFactory();
        }
    }

    /** Throws if {@code HOST:PORT} responds in another protocol. Silence is left to the client. */
    static void check(final String server, final SSLSocketFactory tls) {
        final int colon = server.lastIndexOf(':');
        final String host = server.substring(0, colon);
        final int port = Integer.parseInt(server.substring(colon + 1));
        try (Socket plain = new Socket(Proxy.NO_PROXY)) {
            plain.connect(new InetSocketAddress(host, port), LIMIT_MS);
            plain.setSoTimeout(LIMIT_MS);
            final Socket socket = tls == null ? plain : tls.createSocket(plain, host, port, true);
            socket.getOutputStream().write(REQUEST);
            final int length = new DataInputStream(socket.getInputStream()).readInt();
            if (length < 0 || length > MAX_RESPONSE_BYTES) {
                throw new KafkaException(
                        server
                                + " does not speak Kafka's protocol. Check the port and security.protocol.");
            }
        } catch (final IOException silent) {
            // The client reports a server that is down, and uses the others.
        }
    }
}
