package io.berth.packaging;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Converts file names as UTF-8 in any locale; in a service's default locale, Java would reject
 * non-ASCII names. The conversion uses URIs, which preserve the bytes.
 */
public final class Utf8Paths {
    private Utf8Paths() {}

    /** Returns the relative path for a slash-separated name. */
    public static Path of(final String name) {
        final String escaped =
                URLEncoder.encode(name, StandardCharsets.UTF_8)
                        .replace("+", "%20")
                        .replace("%2F", "/");
        final Path absolute = Path.of(URI.create("file:///" + escaped));
        return absolute.subpath(0, absolute.getNameCount());
    }

    /** Returns a relative path as a slash-separated name. */
    public static String text(final Path relative) {
        return Path.of("/").resolve(relative).toUri().getPath().replaceAll("^/|/$", "");
    }
}
