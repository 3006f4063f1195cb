package io.berth.tls;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Pattern;

/** The URLs of other systems to which Berth may connect. */
public final class SecureUrls {
    private static final Pattern PRINTABLE = Pattern.compile("[!-~]{1,1024}");
    private static final Pattern LOOPBACK =
            Pattern.compile("localhost|127(\\.(25[0-5]|2[0-4]\\d|1?\\d?\\d)){3}|\\[::1]");

    private SecureUrls() {}

    /** Returns the URL if it {@link #isSecure}, and otherwise null. */
    public static URI parse(final String text) {
        try {
            final URI url = new URI(text);
            return PRINTABLE.matcher(text).matches() && isSecure(url) ? url : null;
        } catch (final URISyntaxException ex) {
            return null;
        }
    }

    /** Returns whether the URL uses HTTPS or stays on the host. */
    public static boolean isSecure(final URI url) {
        if (url.getHost() == null
                || url.getPort() > 0xFFFF
                || url.getRawUserInfo() != null
                || url.getRawFragment() != null) {
            return false;
        }
        final boolean isLocal = LOOPBACK.matcher(url.getHost().toLowerCase(Locale.ROOT)).matches();
        return "https".equalsIgnoreCase(url.getScheme())
                || isLocal && "http".equalsIgnoreCase(url.getScheme());
    }

    /** Returns a secure URL's scheme, its host and its port, unless that is the default. */
    public static String originOf(final URI url) {
        final int usualPort = url.getScheme().equalsIgnoreCase("https") ? 443 : 80;
        final String port =
                url.getPort() < 0 || url.getPort() == usualPort ? "" : ":" + url.getPort();
        return (url.getScheme() + "://" + url.getHost() + port).toLowerCase(Locale.ROOT);
    }
}
