package io.berth.proof.front;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.berth.errors.Failure;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;

/** Invokes over one connection. An HTTP library would cost more than what is measured. */
public final class HttpCaller implements AutoCloseable {
    /** A payload that is valid JSON, and makes a synthetic function return immediately. */
    static final String PAYLOAD = "0";

    private static final String REQUEST_ID = "x-amzn-requestid: ";
    private static final Pattern LENGTH = Pattern.compile("content-length: (\\d+)");

    private final Socket socket = new Socket(Proxy.NO_PROXY);
    private final URI url;
    private final byte[] buffer = new byte[4_096];

    public HttpCaller(final URI url) {
        this.url = url;
    }

    /** Returns the URL of a function's Invoke on the front end at {@code base}. */
    public static URI invocations(final String base, final String function) {
        return URI.create(base + "/2015-03-31/functions/" + function + "/invocations");
    }

    /** Makes one call with an SDK-style invocation ID. Throws unless the function succeeds. */
    public void call() {
        final Random random = ThreadLocalRandom.current();
        send("", new UUID(random.nextLong(), random.nextLong()), 1, PAYLOAD, "http/1.1 200");
    }

    /** Makes one attempt to send an event, and returns its ID. Throws unless it is accepted. */
    public UUID sendEvent(final UUID request, final int attempt, final String payload) {
        final String answer =
                send("X-Amz-Invocation-Type: Event\r\n", request, attempt, payload, "http/1.1 202");
        final int id = answer.indexOf(REQUEST_ID) + REQUEST_ID.length();
        return UUID.fromString(answer.substring(id, answer.indexOf('\r', id)));
    }

    private String send(
            final String header,
            final UUID id,
            final int attempt,
            final String payload,
            final String expected) {
        final String request =
                "POST "
                        + url.getPath()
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
            }
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            final String answer = read();
            if (!answer.startsWith(expected) || answer.contains("x-amz-function-error")) {
                throw new IOException(answer.replace("\r\n", " "));
            }
            return answer;
        } catch (final IOException ex) {
            throw new Failure(url + ": " + ex.getMessage(), ex);
        }
    }

    private String read() throws IOException {
        String answer = "";
        while (true) {
            final int count = socket.getInputStream().read(buffer);
            if (count < 0) {
                throw new EOFException("the connection was closed");
            }
            answer += new String(buffer, 0, count, ISO_8859_1).toLowerCase(Locale.ROOT);
            final int body = answer.indexOf("\r\n\r\n") + 4;
            final Matcher length = LENGTH.matcher(answer);
            if (body > 4
                    && length.find()
                    && answer.length() >= body + Integer.parseInt(length.group(1))) {
                return answer;
            }
        }
    }

    @Override
    public void close() {
        CloseHelper.quietClose(socket);
    }
}
