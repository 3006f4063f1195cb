package io.berth.front.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.front.access.LoopbackAuthenticator;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedProxiesTest {
    /** Returns a request from 127.0.0.1. A semicolon separates the header's lines. */
    private static Request request(
            final String trusted, final boolean hasTls, final String header, final String lines) {
        final HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
        if (lines != null) {
            head.headers().add(header, List.of(lines.split(";")));
        }
        return new Request(
                head,
                new InetSocketAddress("127.0.0.1", 1),
                hasTls,
                new LoopbackAuthenticator(),
                TrustedProxies.parse(trusted));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|192.0.2.7|192.0.2.7, 127.0.0.1",
                "127.0.0.2/31, ::/0|192.0.2.7|192.0.2.7, 127.0.0.1",
                "127.0.0.0/31|192.0.2.7|192.0.2.7",
                "127.0.0.1||127.0.0.1",
                "127.0.0.1|127.0.0.1;192.0.2.7|127.0.0.1, 192.0.2.7",
                "127.0.0.1, 10.0.0.0/8|10.0.0.1, 192.0.2.7:80, 10.9.9.9|10.0.0.1, 192.0.2.7",
                "127.0.0.1 fd00::/8|[2001:db8::7]:80, fd12::1|2001:db8:0:0:0:0:0:7",
                "127.0.0.1|192.0.2.7, ::ffff:127.0.0.1|192.0.2.7",
                "127.0.0.1|192.0.2.7, localhost|192.0.2.7, localhost, 127.0.0.1",
                "127.0.0.1|192.0.2.7,|192.0.2.7,, 127.0.0.1"
            })
    void shouldTakeTheLastAddressThatIsNotATrustedProxy(
            final String trusted, final String sent, final String passedOn) {
        final Request request = request(trusted, false, TrustedProxies.FOR, sent);
        final String caller = passedOn.substring(passedOn.lastIndexOf(' ') + 1);
        assertEquals(
                List.of(passedOn, caller, caller.equals("127.0.0.1")),
                List.of(request.forwardedFor(), request.sourceIp(), request.isFromLoopback()));
    }

    @ParameterizedTest
    @CsvSource({
        "'',false,https,true,false",
        "10.0.0.1,false,https,false,false",
        "127.0.0.1,false,HTTPS,true,true",
        "127.0.0.1,true,https;http,false,false",
        "127.0.0.1,true,,true,true"
    })
    void shouldTakeTheSchemeOnlyFromATrustedProxyOnceOneIsListed(
            final String trusted,
            final boolean hasTls,
            final String sent,
            final boolean inLinks,
            final boolean inLog) {
        final Request request = request(trusted, hasTls, TrustedProxies.PROTO, sent);
        assertEquals(List.of(inLinks, inLog), List.of(request.isSecure(), request.callerHasTls()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost",
                "*",
                "10.0.0.0/33",
                "10.0.0.0/",
                "10.0/8",
                "10.0.0.1:80",
                "::/129"
            })
    void shouldRejectAnythingButAddressesAndRanges(final String text) {
        assertThrows(IllegalArgumentException.class, () -> TrustedProxies.parse(text));
    }
}
