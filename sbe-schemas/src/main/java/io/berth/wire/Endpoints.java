package io.berth.wire;

import io.berth.schemas.protocol.PlacedDecoder;
import java.nio.charset.StandardCharsets;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Decodes the payload endpoints of workers: an IP literal and a port. A worker's endpoint seldom
 * changes, so it is validated once and cached. Single-threaded.
 */
public final class Endpoints {
    private static final int MOST = 16_384;
    private static final int MAX_BYTES = 512;

    private final byte[] bytes = new byte[MAX_BYTES];
    private final Long2ObjectHashMap<String> byWorker = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<String> names = new Long2ObjectHashMap<>();

    /** Returns the endpoint in the message, or null if it is invalid. */
    public String of(final PlacedDecoder message) {
        final int length = message.getEndpoint(bytes, 0, MAX_BYTES);
        final String known = byWorker.get(message.workerId());
        if (known != null && isSame(known, length)) {
            return known;
        }
        final String text = new String(bytes, 0, length, StandardCharsets.US_ASCII);
        if (!isEndpoint(text)) {
            return null;
        }
        if (byWorker.size() >= MOST) {
            byWorker.clear();
        }
        byWorker.put(message.workerId(), text);
        return text;
    }

    /**
     * Returns the worker's name, or an empty string if the message has none. Call it after {@link
     * #of}.
     */
    public String nameOf(final PlacedDecoder message) {
        final int length = message.getWorkerName(bytes, 0, MAX_BYTES);
        final String known = names.get(message.workerId());
        if (known != null && isSame(known, length)) {
            return known;
        }
        if (names.size() >= MOST) {
            names.clear();
        }
        final String name = new String(bytes, 0, length, StandardCharsets.UTF_8);
        names.put(message.workerId(), name);
        return name;
    }

    private boolean isSame(final String text, final int length) {
        if (text.length() != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (text.charAt(i) != bytes[i]) {
                return false;
            }
        }
        return true;
    }

    /** Whether the text is {@code ip:port} with an IP literal, and port + 1 is also valid. */
    public static boolean isEndpoint(final String endpoint) {
        final int colon = endpoint.lastIndexOf(':');
        if (colon < 1 || colon + 1 == endpoint.length() || endpoint.length() - colon > 6) {
            return false;
        }
        int port = 0;
        for (int i = colon + 1; i < endpoint.length(); i++) {
            final char digit = endpoint.charAt(i);
            if (digit < '0' || digit > '9') {
                return false;
            }
            port = port * 10 + digit - '0';
        }
        return port > 0 && port < 65_535 && isAddress(endpoint, colon);
    }

    /** Rejects invalid literals such as {@code 999.1.1.1}, which would trigger a DNS lookup. */
    private static boolean isAddress(final String endpoint, final int end) {
        return '[' == endpoint.charAt(0)
                ? ']' == endpoint.charAt(end - 1) && isBracketed(endpoint, end - 1)
                : isFourOctets(endpoint, end);
    }

    private static boolean isFourOctets(final String endpoint, final int end) {
        int octets = 1;
        int digits = 0;
        int value = 0;
        for (int i = 0; i < end; i++) {
            final char c = endpoint.charAt(i);
            if (c >= '0' && c <= '9' && digits < 3) {
                value = value * 10 + c - '0';
                digits++;
            } else if (c == '.' && digits > 0) {
                octets++;
                digits = 0;
                value = 0;
            } else {
                return false;
            }
            if (value > 255) {
                return false;
            }
        }
        return octets == 4 && digits > 0;
    }

    /** Checks the rough form of an IPv6 literal. The media driver rejects other mistakes. */
    private static boolean isBracketed(final String endpoint, final int end) {
        int colons = 0;
        int digits = 0;
        for (int i = 1; i < end; i++) {
            final char c = endpoint.charAt(i);
            final boolean digit =
                    (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f') || (c >= 'A' && c <= 'F');
            digits = digit ? digits + 1 : 0;
            colons += c == ':' ? 1 : 0;
            if (digits > 4 || !(digit || c == ':' || c == '.')) {
                return false;
            }
        }
        return colons >= 2;
    }
}
