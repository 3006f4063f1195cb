package io.berth.front.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.http.LambdaError;
import io.berth.front.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.ResourceBundle;
import java.util.regex.Pattern;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/** Serves the manual of this release as HTML, so that the console can link to it on any network. */
final class Manual {
    private static final Pattern PATH = Pattern.compile("(/[\\w-]+)+\\.(md|svg|png)");
    private static final List<Extension> EXTENSIONS =
            List.of(TablesExtension.create(), HeadingAnchorExtension.create());
    private static final List<String> FOLDERS =
            List.of("start", "develop", "operate", "reference", "design", "internals");
    private static final ResourceBundle RENAMED =
            ResourceBundle.getBundle("io.berth.front.page.renamed-pages");
    private static final String FRAME =
            """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>Manual · Berth</title>
            <link rel="icon" href="%1$sicon.svg">
            <link rel="stylesheet" href="%1$spage.css">
            <link rel="stylesheet" href="%1$smanual.css">
            <header><nav><a href="%1$s../">Console</a><a href="%1$smanual/README.md">Contents</a></nav></header>
            <main>%2$s</main>
            </html>
            """;

    private Manual() {}

    /** Returns the page or picture with this path below {@code docs}, which starts with a slash. */
    static Response get(final String path) {
        final String name = RENAMED.containsKey(path) ? RENAMED.getString(path) : path;
        // Release 0.3 had no folders, and its links must keep working.
        for (final String folder : FOLDERS) {
            if (read('/' + folder + name) != null) {
                return Response.empty(301)
                        .header(
                                "Location",
                                "../".repeat(path.split("/").length - 2) + folder + name);
            }
        }
        final byte[] content = read(path);
        if (content == null) {
            throw LambdaError.notFound(
                    "The manual has no such page. Its contents are at /page/manual/README.md.");
        }
        if (!path.endsWith(".md")) {
            return PageFiles.respond(
                    path.endsWith(".png") ? "image/png" : "image/svg+xml", content);
        }
        final Node page =
                Parser.builder().extensions(EXTENSIONS).build().parse(new String(content, UTF_8));
        final String html =
                HtmlRenderer.builder()
                        .extensions(EXTENSIONS)
                        .attributeProviderFactory(
                                context -> (node, tag, attributes) -> adjust(path, tag, attributes))
                        .build()
                        .render(page);
        final String up = "../".repeat(path.split("/").length - 1);
        return PageFiles.respond("text/html", FRAME.formatted(up, html).getBytes(UTF_8));
    }

    private static void adjust(
            final String path, final String tag, final Map<String, String> attributes) {
        if (tag.equals("pre") || tag.equals("table")) {
            attributes.put("tabindex", "0"); // a keyboard can then scroll it
        }
        final String target = attributes.getOrDefault("href", "").replaceFirst("#.*", "");
        // Links to source code and examples would lead nowhere.
        if (!target.isEmpty()
                && !target.contains(":")
                && read(URI.create(path).resolve(target).getPath()) == null) {
            attributes.remove("href");
        }
    }

    private static byte[] read(final String path) {
        try (InputStream in =
                PATH.matcher(path).matches()
                        ? Manual.class.getResourceAsStream("manual" + path)
                        : null) {
            return in == null ? null : in.readAllBytes();
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }
}
