package io.berth.code;

import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Names of files as UTF-8, whatever the locale is: under that of a service, Java would refuse all
 * but ASCII. URIs carry the bytes as they are.
 */
final class Utf8Paths {
    private Utf8Paths() {}

    /** The relative path of names between slashes. */
    static Path of(final String name) {
        final String escaped =
                URLEncoder.encode(name, StandardCharsets.UTF_8)
                        .replace("+", "%20")
                        .replace("%2F", "/");
        final Path absolute = Path.of(URI.create("file:///" + escaped));
        return absolute.subpath(0, absolute.getNameCount());
    }

    /** The text of a relative path. */
    static String text(final Path relative) {
        return Path.of("/").resolve(relative).toUri().getPath().replaceAll("^/|/$", "");
    }
}
