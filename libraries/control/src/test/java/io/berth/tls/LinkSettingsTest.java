package io.berth.tls;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.config.AddressList;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LinkSettingsTest {
    private static final String REMOTE = "10.0.0.1:20110";

    @TempDir private Path directory;

    @AfterEach
    void forgetTheProperty() {
        System.clearProperty(LinkSettings.KEY);
    }

    private static LinkSettings read(final String tls, final String links, final String except) {
        final Properties file = new Properties();
        file.putAll(
                Map.of(TlsSettings.KEY, tls, LinkSettings.KEY, links, LinkSettings.EXCEPT, except));
        return TlsSettings.read(new ProcessProperties(file, Map.of(), new Properties())).links();
    }

    private LinkSettings ofProgram(final String authority, final String address)
            throws IOException {
        final Path file =
                authority == null
                        ? null
                        : Files.writeString(directory.resolve("ca.crt"), authority);
        return ClusterTls.find(List.of(address), directory, file).links(List.of(address));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10.0.0.7 | 10.0.0.7 | true",
                "10.0.0.7 | 10.0.0.6 | false",
                "10.0.0.7;  10.0.5.0/23 | 10.0.4.255 | true",
                "10.0.0.7,10.0.5.0/24, | 10.0.4.255 | false",
                "0.0.0.0/0 | fd00::1 | false",
                "[fd00::1] | fd00::1 | true",
                "fd00::/8 | fdff::1 | true",
                "localhost | 127.0.0.1 | true"
            })
    void shouldExceptAddressesAndNetworks(
            final String list, final String address, final boolean isListed) {
        final AddressList except = read("optional", "required", list).except();

        assertEquals(isListed, except.contains(AddressList.literal(address)));
        assertEquals(except, AddressList.parse(except.toString()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ci.example.com",
                "10.0.0.7:20110",
                "10.0.0.256",
                "10.0.0.0/33",
                "10.0.0.0/",
                "10.0.0.*",
                "10.1"
            })
    void shouldNameAnExceptionThatIsNoAddress(final String entry) {
        assertHas(
                assertThrows(
                                ConfigurationException.class,
                                () -> read("required", "required", "10.0.0.1, " + entry))
                        .getMessage(),
                "berth.links.except=" + entry + " is not allowed",
                "10.0.5.0/24");
    }

    @Test
    void shouldNeedTls() {
        assertHas(
                assertThrows(ConfigurationException.class, () -> read("off", "optional", ""))
                        .getMessage(),
                "turn on berth.tls first");
    }

    @Test
    void shouldLetTheFileOfTheAuthorityChooseForAProgram() throws IOException {
        assertEquals(LinkSettings.OFF, ofProgram(null, REMOTE));
        assertEquals(LinkSettings.OPTIONAL, ofProgram("pem\n", REMOTE));
        assertEquals(
                LinkSettings.REQUIRED,
                ofProgram("\uFEFFpem\r\n berth.links=required \r\n", REMOTE));
        assertEquals(
                LinkSettings.OPTIONAL,
                ofProgram("berth.links=required", "127.0.0.1:20110"),
                "a local cluster may be another one");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "berth.links = required",
                "Berth.Links: Required",
                "berth.links=\"required\" # since May"
            })
    void shouldRequireLinksHoweverTheLineIsTyped(final String line) throws IOException {
        assertEquals(LinkSettings.REQUIRED, ofProgram("pem\n" + line, REMOTE));
        assertEquals(LinkSettings.OPTIONAL, ofProgram("pem\n#" + line, REMOTE));
    }

    @Test
    void shouldLetTheEnvironmentOverrideThatFile() throws IOException {
        System.setProperty(LinkSettings.KEY, " Off");
        assertEquals(LinkSettings.OFF, ofProgram("berth.links=required", REMOTE));

        System.setProperty(LinkSettings.KEY, "required");
        assertEquals(LinkSettings.REQUIRED, ofProgram("pem", REMOTE));
        assertHas(
                assertThrows(ConfigurationException.class, () -> ofProgram(null, REMOTE))
                        .getMessage(),
                "BERTH_CA");

        System.setProperty(LinkSettings.KEY, "on");
        assertHas(
                assertThrows(ConfigurationException.class, () -> ofProgram("pem", REMOTE))
                        .getMessage(),
                "off, optional or required");
    }
}
