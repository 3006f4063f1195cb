package io.berth.front.access;

import io.berth.aws.Arn;
import io.berth.front.http.Authenticator;
import io.berth.storage.Sha256;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;

/** A random access key that only the warm-up's own server accepts. */
public final class WarmUpKey {
    private static final String DAY = "19700101";
    private static final String DATE = DAY + "T000000Z";
    private static final String SIGNED = "host;x-amz-date";

    private final AccessKey key = AccessKey.random(LoopbackAuthenticator.TENANT);

    /** Returns an authenticator whose clock is stopped, so that a signature stays valid. */
    public Authenticator authenticator() {
        return new KeyAuthenticator(
                Map.of(key.id(), key)::get, Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));
    }

    /** Returns the header lines that sign a POST request. */
    public String sign(final String host, final String path, final String body) {
        final String canonical =
                String.join(
                        "\n",
                        "POST",
                        path,
                        "",
                        "host:" + host,
                        "x-amz-date:" + DATE,
                        "",
                        SIGNED,
                        Sha256.of(body.getBytes(StandardCharsets.UTF_8)));
        final Signature scope =
                new Signature(key.id(), DAY, Arn.DEFAULT_REGION, "lambda", SIGNED, "");
        return Signature.DATE
                + ": "
                + DATE
                + "\r\nAuthorization: "
                + scope.headerFor(canonical, DATE, key.secret())
                + "\r\n";
    }
}
