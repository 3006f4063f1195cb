package io.berth.proof.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.proof.load.HttpCalls;
import io.berth.schemas.protocol.PlacementKind;
import io.netty.buffer.ByteBuf;
import java.net.URI;
import java.net.URLEncoder;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/**
 * The requests for a deployed function. An empty payload makes a GET of a route, and any other a
 * POST. Requests are signed if the environment has an access key, unless they have their own
 * Authorization.
 */
final class OwnHttpCalls implements HttpCalls {
    /** A signature is valid for five minutes. Reusing it keeps the signer out of the latencies. */
    private static final long SIGNED_FOR_NS = TimeUnit.MINUTES.toNanos(2);

    private final OwnFunction function;
    private final URI uri;
    private final AwsCredentialsIdentity key;
    private final byte[][] heads;
    private final long[] signedNs;

    OwnHttpCalls(final OwnFunction function, final Map<String, String> environment) {
        this.function = function;
        uri =
                isRoute()
                        ? function.url()
                        : function.url()
                                .resolve(
                                        "/2015-03-31/functions/"
                                                + URLEncoder.encode(function.name(), UTF_8)
                                                        .replace("+", "%20")
                                                + "/invocations");
        final String id = environment.getOrDefault("AWS_ACCESS_KEY_ID", "").strip();
        final String secret = environment.getOrDefault("AWS_SECRET_ACCESS_KEY", "").strip();
        final boolean hasLogin =
                function.headers().keySet().stream().anyMatch("Authorization"::equalsIgnoreCase);
        key =
                id.isEmpty() || secret.isEmpty() || hasLogin
                        ? null
                        : AwsCredentialsIdentity.create(id, secret);
        heads = new byte[function.payloads().size()][];
        signedNs = new long[heads.length];
        // This loads the signer before the first call is due.
        request(0, 0, 0);
    }

    @Override
    public byte[] request(final int index, final int functionIndex, final long runNs) {
        final int which = index % heads.length;
        final byte[] payload = function.payloads().get(which);
        if (heads[which] == null
                || key != null && System.nanoTime() - signedNs[which] > SIGNED_FOR_NS) {
            heads[which] = head(payload);
            signedNs[which] = System.nanoTime();
        }
        final byte[] request = Arrays.copyOf(heads[which], heads[which].length + payload.length);
        System.arraycopy(payload, 0, request, heads[which].length, payload.length);
        return request;
    }

    private byte[] head(final byte[] payload) {
        final boolean isGet = isRoute() && payload.length == 0;
        final SdkHttpRequest.Builder builder =
                SdkHttpRequest.builder()
                        .uri(uri)
                        .method(isGet ? SdkHttpMethod.GET : SdkHttpMethod.POST);
        final boolean isUsualPort =
                uri.getPort() < 0
                        || uri.getPort() == ("https".equalsIgnoreCase(uri.getScheme()) ? 443 : 80);
        builder.putHeader("Host", uri.getHost() + (isUsualPort ? "" : ":" + uri.getPort()));
        if (!isGet) {
            builder.putHeader("Content-Type", "application/json");
        }
        function.headers().forEach(builder::putHeader);
        final SdkHttpRequest request =
                key == null ? builder.build() : sign(builder.build(), payload);
        final StringBuilder head =
                new StringBuilder(
                        request.method()
                                + " "
                                + (uri.getRawPath().isEmpty() ? "/" : uri.getRawPath())
                                + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery())
                                + " HTTP/1.1\r\n");
        request.forEachHeader(
                (name, values) -> {
                    if (!"Content-Length".equalsIgnoreCase(name)) {
                        head.append(name).append(": ").append(values.get(0)).append("\r\n");
                    }
                });
        return head.append("Content-Length: ")
                .append(payload.length)
                .append("\r\n\r\n")
                .toString()
                .getBytes(UTF_8);
    }

    private SdkHttpRequest sign(final SdkHttpRequest request, final byte[] payload) {
        return AwsV4HttpSigner.create()
                .sign(
                        unsigned ->
                                unsigned.identity(key)
                                        .request(request)
                                        .payload(ContentStreamProvider.fromByteArrayUnsafe(payload))
                                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "lambda")
                                        .putProperty(AwsV4HttpSigner.REGION_NAME, "us-east-1"))
                .request();
    }

    @Override
    public PlacementKind check(final int index, final long runNs, final ByteBuf result) {
        return PlacementKind.NONE;
    }

    @Override
    public boolean isRoute() {
        return function.name() == null;
    }
}
