package io.berth.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerAddressTest {
    @ParameterizedTest
    @CsvSource({
        "' HTTP://Model.Example/ ', http://model.example:80",
        "10.0.0.5:8000, http://10.0.0.5:8000",
        "https://model, https://model:443",
        "Shop_Web_1:8000/a_b/, http://shop_web_1:8000/a_b",
        "http://[::1]:8000/v1//, http://[::1]:8000/v1",
        "model:1/bücher, http://model:1/b%C3%BCcher",
    })
    void shouldGiveEverySpellingOfAUrlOneValue(final String typed, final String url) {
        final ServerAddress address = new ServerAddress(typed, " health ");

        assertEquals(url, address.url());
        assertEquals(address, ServerAddress.ofCode(url + " /health"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://a:1/,http://b:2/",
                "a:1, b:2,",
                "a:1 b:2\r\n",
                "http://a:1/;http://b:2",
                "\uFEFFa:1\u00A0b:2"
            })
    void shouldReadAListAsPeopleTypeIt(final String typed) {
        assertEquals(List.of("http://a:1", "http://b:2"), ServerAddress.urlsIn(typed));
    }

    @ParameterizedTest
    @CsvSource({
        "8001, like 127.0.0.1:8001",
        "'a:1,:8002', like 127.0.0.1:8002",
        "',', must look like"
    })
    void shouldRefuseAListWithoutAHost(final String typed, final String reason) {
        final String message =
                assertThrows(IllegalArgumentException.class, () -> ServerAddress.urlsIn(typed))
                        .getMessage();

        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', must look like",
        "ftp://model, '', must look like",
        "model:0, '', must look like",
        "model:65536, '', must look like",
        "a_b:8_0, '', must look like",
        "https://a_b, '', with an underscore",
        "a b, '', must look like",
        "http://user:secret@model, '', takes no user",
        "model/?a=b, '', takes no user",
        "model, /a b, without spaces",
        "model, http://model/health, not a URL",
    })
    void shouldSayWhatIsWrong(final String url, final String check, final String reason) {
        final String message =
                assertThrows(IllegalArgumentException.class, () -> new ServerAddress(url, check))
                        .getMessage();

        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest
    @CsvSource({"shop_web_1/a:1, shop_web_1, 80", "https://[::1], ::1, 443"})
    void shouldKnowItsHostAndPort(final String url, final String host, final int port) {
        assertEquals(host, new ServerAddress(url, "").host());
        assertEquals(port, new ServerAddress(url, "").port());
    }
}
