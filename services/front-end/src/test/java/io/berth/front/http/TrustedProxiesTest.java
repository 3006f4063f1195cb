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
                "''|192.0.2.7|127.0.0.1",
                "127.0.0.2/31, ::/0|192.0.2.7|127.0.0.1",
                "127.0.0.0/31|192.0.2.7|192.0.2.7",
                "127.0.0.1||127.0.0.1",
                "127.0.0.1|127.0.0.1;192.0.2.7|192.0.2.7",
                "127.0.0.1, 10.0.0.0/8|10.0.0.1, 192.0.2.7:80, 10.9.9.9|192.0.2.7",
                "127.0.0.1 fd00::/8|[2001:db8::7]:80, fd12::1|2001:db8:0:0:0:0:0:7",
                "127.0.0.1|192.0.2.7, ::ffff:127.0.0.1|192.0.2.7",
                "127.0.0.1|192.0.2.7, localhost|127.0.0.1",
                "127.0.0.1|192.0.2.7,|127.0.0.1"
            })
    void shouldTakeTheLastAddressThatIsNotATrustedProxy(
            final String trusted, final String sent, final String caller) {
        final Request request = request(trusted, false, TrustedProxies.FOR, sent);
        assertEquals(
                List.of(caller, caller.equals("127.0.0.1")),
                List.of(request.sourceIp(), request.isFromLoopback()));
    }

    @ParameterizedTest
    @CsvSource({
        "'',false,https,false",
        "10.0.0.1,false,https,false",
        "127.0.0.1,false,HTTPS,true",
        "127.0.0.1,true,https;http,false",
        "127.0.0.1,true,,true"
    })
    void shouldTakeTheSchemeOnlyFromATrustedProxy(
            final String trusted, final boolean hasTls, final String sent, final boolean isSecure) {
        assertEquals(isSecure, request(trusted, hasTls, TrustedProxies.PROTO, sent).isSecure());
    }

    @ParameterizedTest
    @CsvSource({
        "'',X-Forwarded-Host,false",
        "'',x_forwarded_ssl,false",
        "10.0.0.1,Forwarded,false",
        "'',X-Real-IP,false",
        "'',X-Original-URL,false",
        "'',X-Forward,true",
        "127.0.0.1,X-Forwarded-Host,true"
    })
    void shouldKeepTheHeadersOfAProxyOnlyFromATrustedOne(
            final String trusted, final String name, final boolean isKept) {
        final Request request = request(trusted, false, name, "a;b");
        request.dropUntrustedHeaders();
        assertEquals(isKept, request.headers().contains(name));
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
