package io.berth.config;

import java.util.regex.Pattern;

/** Distinguishes IP literals from host names that need a DNS lookup. */
public final class AddressText {
    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");

    private static final Pattern ANY = Pattern.compile("0\\.0\\.0\\.0|\\[?[0:]{2,}]?");

    private AddressText() {}

    /** Whether the host is a wildcard address, which is valid for listening but not sending. */
    public static boolean isAny(final String host) {
        return ANY.matcher(host).matches();
    }

    /** Whether the host is an IPv4 address, an IPv6 address or {@code localhost}. */
    public static boolean isLiteral(final String host) {
        return "localhost".equals(host) || host.indexOf(':') >= 0 || IPV4.matcher(host).matches();
    }
}
