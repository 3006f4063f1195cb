package io.berth.front.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.http.LambdaError;
import io.berth.front.http.Response;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.commonmark.node.Node;
import org.commonmark.renderer.html.HtmlRenderer;

/** Serves the manual of this release as HTML, so that the console can link to it on any network. */
final class Manual {
    private static final int MOST_HITS = 30;
    private static final int MAX_QUERY = 200;
    private static final String FRAME =
            """
            <!doctype html>
            <html lang="en">
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>%2$s · Berth manual</title>
            <link rel="icon" href="%1$sicon.svg">
            <link rel="stylesheet" href="%1$spage.css">
            <link rel="stylesheet" href="%1$smanual.css">
            <header>
            <nav><a href="%1$s../">Console</a><a href="%1$smanual/README.md">Contents</a></nav>
            <form class="end" role="search" action="%1$smanual/search">
            <input type="search" name="q" value="%3$s" maxlength="200" placeholder="Search the manual" aria-label="Search the manual">
            </form>
            </header>
            <main>%4$s</main>
            </html>
            """;

    /** Reads the pages when somebody first searches them. */
    private static final class Lazy {
        static final ManualIndex INDEX = new ManualIndex();
    }

    private Manual() {}

    /** Returns the page, picture or example with this path of {@link ManualFiles}. */
    static Response get(final String path) {
        final byte[] content = ManualFiles.read(path);
        if (content == null) {
            throw LambdaError.notFound(
                    "The manual has no such page. Its contents are at /page/manual/README.md.");
        }
        if (path.endsWith(".png") || path.endsWith(".svg")) {
            return PageFiles.respond(
                    path.endsWith(".png") ? "image/png" : "image/svg+xml", content);
        }
        if (path.endsWith(".md")) {
            return render(path, ManualFiles.parse(content));
        }
        final String file = path.substring(path.indexOf('/', 1) + 1);
        final String source = escape(new String(content, UTF_8));
        return frame(
                path, file, "", "<h1>%s</h1><pre tabindex=\"0\">%s</pre>".formatted(file, source));
    }

    /** Returns a page with the sections that have all words of the query. */
    static Response search(final String query) {
        final String words = query.substring(0, Math.min(query.length(), MAX_QUERY)).strip();
        final List<ManualIndex.Hit> hits = Lazy.INDEX.search(words);
        final StringBuilder html = new StringBuilder("<h1>Search</h1><p>");
        if (hits.isEmpty()) {
            html.append(
                    words.isEmpty()
                            ? "Type what you are looking for in the field above."
                            : "No section has all these words. Try fewer or shorter ones.");
        } else if (hits.size() > MOST_HITS) {
            html.append("These are the best %s of %s sections.".formatted(MOST_HITS, hits.size()));
        }
        html.append("</p><ol class=\"hits\">");
        for (final ManualIndex.Hit hit : hits.subList(0, Math.min(hits.size(), MOST_HITS))) {
            html.append(
                    "<li><a href=\".%s\">%s</a><p>%s</p></li>"
                            .formatted(
                                    escape(hit.link()),
                                    escape(hit.title()),
                                    escape(hit.excerpt())));
        }
        return frame("/search", "Search", words, html + "</ol>");
    }

    private static Response render(final String path, final Node page) {
        page.accept(new Diagrams());
        final String html =
                HtmlRenderer.builder()
                        .extensions(ManualFiles.EXTENSIONS)
                        .attributeProviderFactory(
                                context -> (node, tag, attributes) -> adjust(path, tag, attributes))
                        .build()
                        .render(page);
        return frame(path, ManualIndex.textOf(page.getFirstChild()), "", html);
    }

    private static Response frame(
            final String path, final String title, final String query, final String html) {
        return PageFiles.respond(
                "text/html",
                FRAME.formatted(upFrom(path), escape(title), escape(query), html).getBytes(UTF_8));
    }

    /** Returns the way to {@code /page/}. It is relative because a proxy may add a prefix. */
    private static String upFrom(final String path) {
        return "../".repeat(path.split("/").length - 1);
    }

    private static void adjust(
            final String path, final String tag, final Map<String, String> attributes) {
        if (tag.equals("pre") || tag.equals("table")) {
            attributes.put("tabindex", "0"); // a keyboard can then scroll it
        }
        final String name = tag.equals("img") ? "src" : "href";
        final String link = attributes.getOrDefault(name, "");
        if (ManualFiles.isToFile(link)) {
            final Optional<String> target =
                    link.startsWith(Diagrams.FOLDER)
                            ? Optional.of(link)
                            : ManualFiles.target(path, link);
            final String fragment = link.replaceFirst("[^#]*", "");
            // A link to Berth's source code would lead nowhere.
            target.ifPresentOrElse(
                    file -> attributes.put(name, upFrom(path) + "manual" + file + fragment),
                    () -> attributes.remove(name));
        }
    }

    private static String escape(final String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
    }
}
