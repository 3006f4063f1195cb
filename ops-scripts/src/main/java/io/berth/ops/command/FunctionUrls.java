package io.berth.ops.command;

import io.berth.client.FunctionVersions;
import io.berth.errors.Failure;
import io.berth.front.control.StoredUrl;
import io.berth.front.http.LambdaError;
import io.berth.ops.Output;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.local.LocalCluster;
import io.berth.wire.Qualifier;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Reads, creates and deletes the URLs of one function and of its aliases. */
final class FunctionUrls {
    private final ConnectOptions connection;
    private final FunctionVersions read;
    private final String frontEnd;

    /** {@code endpoint} is a front end's address; null selects the local cluster's, if any. */
    FunctionUrls(
            final ConnectOptions connection, final FunctionVersions read, final String endpoint) {
        this.connection = connection;
        this.read = read;
        final LocalCluster local = connection.localCluster();
        if (endpoint != null) {
            frontEnd = endpoint.strip().replaceFirst("/+$", "");
        } else {
            frontEnd =
                    local == null || local.frontEnds().processes().isEmpty()
                            ? ""
                            : local.frontEnds().url(0);
        }
    }

    /** Maps NAME or NAME:ALIAS to a line with its URL and who can call it. */
    Map<String, String> describe() {
        final StoredUrl own = find(null);
        final Map<String, StoredUrl> all = new LinkedHashMap<>(Map.of(read.name(), own));
        read.aliases()
                .forEach(alias -> all.put(read.name() + ':' + alias.name(), own.of(alias.name())));
        final Map<String, String> texts = new LinkedHashMap<>();
        all.forEach(
                (name, url) -> {
                    if (url.exists()) {
                        texts.put(
                                name,
                                frontEnd
                                        + url.path()
                                        + (url.isPublic()
                                                ? " (public)"
                                                : " (needs an access key)"));
                    }
                });
        return texts;
    }

    /**
     * Creates the URL if there is none, prints it, and reports who can call it.
     *
     * @param isPublic null keeps the auth type of an existing URL, and makes a new one public only
     *     on a local cluster, which listens on loopback.
     */
    Map<String, Object> ensure(
            final AdminSession cell,
            final String alias,
            final Boolean isPublic,
            final boolean addsHost,
            final HostOptions hosts,
            final Output output) {
        Checks.check(
                read.name().matches("[\\w.-]+"),
                "a function with a URL needs a name of letters, digits, '.', '-' and '_'");
        hosts.check(connection, output);
        final StoredUrl url = find(alias);
        final boolean setsAuth = !url.exists() || isPublic != null && isPublic != url.isPublic();
        if (setsAuth) {
            url.set(isPublic == null ? connection.localCluster() != null : isPublic);
        }
        if (addsHost) {
            url.addHost();
        }
        if (setsAuth || addsHost) {
            save(cell, "set the URL", url);
        }
        output.out().println(frontEnd + url.path());
        output.tell(
                url.isPublic()
                        ? "This URL is public: anyone who has it and can reach a front end can invoke the function. 'berth functions url --auth iam' restricts it."
                        : "Requests to this URL must be signed with an access key of tenant "
                                + read.tenant()
                                + ".");
        if (frontEnd.isEmpty()) {
            output.tell(
                    "This is only the URL's path: put the address of a front end before it, or give 'berth functions url' --endpoint-url.");
        }
        final String hostUrl = hosts.urlOf(connection, read.tenant(), url.label());
        output.tell(
                url.isSecret()
                        ? "To serve it at "
                                + hostUrl
                                + " too, where anyone can guess its address, run 'berth functions url' with --add-host."
                        : "Redirects, cookies and web pages work at its own host: " + hostUrl);
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("url", frontEnd.isEmpty() ? null : frontEnd + url.path());
        report.put("path", url.path());
        report.put("hostUrl", url.isSecret() ? null : hostUrl);
        report.put("authType", url.isPublic() ? "NONE" : "AWS_IAM");
        return report;
    }

    /** Returns false if there was no URL. */
    boolean delete(final AdminSession cell, final String alias) {
        final StoredUrl url = find(alias);
        if (!url.exists()) {
            return false;
        }
        url.delete();
        save(cell, "delete the URL", url);
        return true;
    }

    private StoredUrl find(final String alias) {
        Checks.check(
                alias == null || Qualifier.isAlias(alias),
                "a published version cannot have a URL: point an alias at it with 'berth functions alias'");
        return onNodes("read the URL", () -> new StoredUrl(connection.code(), read).of(alias));
    }

    private static void save(final AdminSession cell, final String what, final StoredUrl url) {
        final FunctionVersions edited = onNodes(what, url::store);
        cell.changeVersions(what, versions -> versions.setDocument(edited));
    }

    /** Reads or stores a function's notes with the front end's code, and rewords its errors. */
    static <T> T onNodes(final String what, final Supplier<T> access) {
        try {
            return access.get();
        } catch (final LambdaError ex) {
            throw new Failure(
                    "cannot "
                            + what
                            + ": "
                            + ex.getMessage().replaceFirst("^The front end [^:]*: ", ""),
                    ex);
        }
    }
}
