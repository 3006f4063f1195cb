package io.berth.wire;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;

/**
 * How requests are sent to an attached server. The balancer passes these settings on as text. A
 * duration of zero stands for the default.
 *
 * @param sendsName whether the header Host names the server, instead of what the caller asked for.
 * @param cancels whether the server stops working on a request when its connection closes.
 * @param usesHttp2 whether the server speaks HTTP/2 instead of HTTP/1.
 * @param checkHost the header Host of the health check, or empty for the server's address.
 * @param idleTimeout how long a stream may be silent in both directions.
 * @param queueTimeout how long a request may wait for a slot.
 * @param keepAlive how long an unused connection stays open.
 * @param name the URL of the DNS name that the server is an address of, or empty.
 */
public record ServerOptions(
        boolean sendsName,
        boolean cancels,
        boolean usesHttp2,
        String checkHost,
        Duration checkTimeout,
        Duration idleTimeout,
        Duration queueTimeout,
        Duration keepAlive,
        String name) {
    public static final ServerOptions DEFAULTS = parse("");

    private static final int MAX_HOST = 128;

    /**
     * Throws {@link IllegalArgumentException} with a message for the user if a value is invalid.
     */
    public ServerOptions {
        checkHost = checkHost.strip();
        if (checkHost.length() > MAX_HOST || !checkHost.matches("[\\w.:\\[\\]-]*")) {
            throw new IllegalArgumentException(
                    "the host of a health check must be a name such as shop.example.com, of at most "
                            + MAX_HOST
                            + " characters");
        }
    }

    /** Reads {@link #text}. It ignores the words of later releases. */
    public static ServerOptions parse(final String text) {
        final Map<String, String> words = new HashMap<>();
        for (final String word : text.split(" ")) {
            final String[] parts = word.split("=", 2);
            words.put(parts[0], parts[parts.length - 1]);
        }
        return new ServerOptions(
                words.containsKey("host"),
                words.containsKey("cancel"),
                words.containsKey("h2"),
                words.getOrDefault("check-host", ""),
                durationOf(words.get("check-timeout")),
                durationOf(words.get("idle-timeout")),
                durationOf(words.get("queue-timeout")),
                durationOf(words.get("keep-alive")),
                words.getOrDefault("name", ""));
    }

    private static Duration durationOf(final String milliseconds) {
        return milliseconds == null
                ? Duration.ZERO
                : Duration.ofMillis(Long.parseLong(milliseconds));
    }

    /** Returns a word for each setting that differs from its default. */
    public String text() {
        final StringJoiner words = new StringJoiner(" ");
        addIf(words, sendsName, "host");
        addIf(words, cancels, "cancel");
        addIf(words, usesHttp2, "h2");
        addIf(words, !checkHost.isEmpty(), "check-host=" + checkHost);
        addIf(words, !checkTimeout.isZero(), "check-timeout=" + checkTimeout.toMillis());
        addIf(words, !idleTimeout.isZero(), "idle-timeout=" + idleTimeout.toMillis());
        addIf(words, !queueTimeout.isZero(), "queue-timeout=" + queueTimeout.toMillis());
        addIf(words, !keepAlive.isZero(), "keep-alive=" + keepAlive.toMillis());
        addIf(words, !name.isEmpty(), "name=" + name);
        return words.toString();
    }

    private static void addIf(final StringJoiner words, final boolean isSet, final String word) {
        if (isSet) {
            words.add(word);
        }
    }
}
