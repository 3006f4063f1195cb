package io.berth.isolation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.config.ConfigurationException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IsolationSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1,10.0.0.1,32,0,65535",
        "'\"LocalHost:5432\" # db',127.0.0.1,32,5432,5432",
        "' 10.0.1.0/24:80-90, ',10.0.1.0,24,80,90",
        "fd12::/64,fd12::,64,0,65535",
        "[::1]:80,::1,128,80,80"
    })
    void shouldReadDestinations(
            final String text,
            final String address,
            final int prefix,
            final int first,
            final int last)
            throws IOException {
        assertEquals(
                List.of(new Destination(InetAddress.getByName(address), prefix, first, last)),
                Scripts.settings(Map.of("berth.worker.network.allow", text)).allowed());
    }

    @ParameterizedTest
    @CsvSource({
        "network.deny,db.example:5432",
        "network.deny,5432",
        "network.deny,10.0.0.256",
        "network.deny,10.0.0.0/33",
        "network.allow,10.0.0.1:90-80",
        "network.allow,10.0.0.1:65536",
        "endpoint.url,localhost:9000",
        "endpoint.url,http://",
        "isolation,docker"
    })
    void shouldRefuseWithKeyValueAndWhatIsRight(final String name, final String value) {
        final String key = "berth.worker." + name;
        final String said =
                assertThrows(
                                ConfigurationException.class,
                                () -> Scripts.settings(Map.of(key, value)))
                        .getMessage();
        assertTrue(said.startsWith(key + "=" + value + " is not allowed: expected "), said);
    }
}
