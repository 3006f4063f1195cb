package io.berth.proof.front;

import io.berth.client.warmup.BlockingHttp;
import io.berth.errors.Failure;
import io.berth.invoker.Invocation;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.util.Locale;
import java.util.UUID;
import org.agrona.CloseHelper;

/** Invokes over one connection. An HTTP library would cost more than what is measured. */
public final class HttpCaller implements AutoCloseable {
    /** A payload that is valid JSON, and makes a synthetic function return immediately. */
    static final String PAYLOAD = "0";

    private static final String REQUEST_ID = "x-amzn-requestid: ";

    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private final URI url;
    private BlockingHttp http;

    public HttpCaller(final URI url) {
        this.url = url;
    }

    /** Returns the URL of a function's Invoke on the front end at {@code base}. */
    public static URI invocations(final String base, final String function) {
        return URI.create(base + "/2015-03-31/functions/" + function + "/invocations");
    }

    /** Makes one call with an SDK-style invocation ID. Throws unless the function succeeds. */
    public void call() {
        call(url);
    }

    /** Like {@link #call()}, for another function of the same front end. */
    public void call(final URI function) {
        send(function, "", Invocation.newId(), 1, PAYLOAD, "http/1.1 200");
    }

    /** Makes one attempt to send an event, and returns its ID. Throws unless it is accepted. */
    public UUID sendEvent(final UUID request, final int attempt, final String payload) {
        final String answer =
                send(
                        url,
                        "X-Amz-Invocation-Type: Event\r\n",
                        request,
                        attempt,
                        payload,
                        "http/1.1 202");
        return UUID.fromString(BlockingHttp.valueAfter(answer, REQUEST_ID));
    }

    private String send(
            final URI target,
            final String header,
            final UUID id,
            final int attempt,
            final String payload,
            final String expected) {
        final String request =
                "POST "
                        + target.getPath()
                        + " HTTP/1.1\r\nHost: localhost\r\n"
                        + header
                        + "amz-sdk-invocation-id: "
                        + id
                        + "\r\namz-sdk-request: attempt="
                        + attempt
                        + "; max=3\r\nContent-Length: "
                        + payload.length()
                        + "\r\n\r\n"
                        + payload;
        try {
            if (!socket.isConnected()) {
                socket.connect(new InetSocketAddress(url.getHost(), url.getPort()));
                socket.setSoTimeout(30_000);
                http = new BlockingHttp(socket);
            }
            http.send(request);
            final String answer = http.receive().toLowerCase(Locale.ROOT);
            if (!answer.startsWith(expected) || answer.contains("x-amz-function-error")) {
                throw new IOException(answer.replace("\r\n", " "));
            }
            return answer;
        } catch (final IOException ex) {
            throw new Failure(target + ": " + ex.getMessage(), ex);
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(socket);
    }
}
