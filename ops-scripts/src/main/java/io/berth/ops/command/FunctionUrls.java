package io.berth.ops.command;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.SiteCatalog;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.StoredUrl;
import io.berth.catalog.TenantIsolationMode;
import io.berth.concurrent.Await;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.HostOptions;
import io.berth.ops.cli.Output;
import io.berth.ops.local.LocalCluster;
import io.berth.wire.Qualifier;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads, creates and deletes the URLs of one function and of its aliases. */
public final class FunctionUrls {
    private final ConnectOptions connection;
    private final Catalog catalog;
    private final FunctionName name;
    private final String frontEnd;

    /** {@code endpoint} is a front end's address; null selects the local cluster's, if any. */
    public FunctionUrls(
            final ConnectOptions connection,
            final Catalog catalog,
            final FunctionName name,
            final String endpoint) {
        this.connection = connection;
        this.catalog = catalog;
        this.name = name;
        Checks.check(
                name.qualifier() == null || Qualifier.isAlias(name.qualifier()),
                "a published version cannot have a URL: point an alias at it with 'berth functions alias'");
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
        final Map<String, String> texts = new LinkedHashMap<>();
        for (final StoredFunction one : catalog.read(name).withAliases()) {
            if (one.url().exists()) {
                texts.put(one.name().inCluster(), frontEnd + one.url().path() + access(one.url()));
            }
        }
        return texts;
    }

    private static String access(final StoredUrl url) {
        if (url.lacksPermission()) {
            return " (closed: it lacks a permission)";
        }
        return url.isPublic() ? " (public)" : " (needs an access key)";
    }

    /**
     * Creates the URL if there is none, prints it, and reports who can call it.
     *
     * @param isPublic null keeps the auth type of an existing URL, and makes a new one public only
     *     on a local cluster, which listens on loopback.
     * @param hasNamedHost whether the function's name is a host of the URL; null keeps that.
     */
    public Map<String, Object> ensure(
            final Boolean isPublic,
            final Boolean hasNamedHost,
            final HostOptions hosts,
            final Output output) {
        Checks.check(
                name.name().matches("[\\w.-]+"),
                "a function with a URL needs a name of letters, digits, '.', '-' and '_'");
        catalog.tenantIsolation.requireOff(name, TenantIsolationMode.URL);
        hosts.check(connection, output);
        StoredUrl url = catalog.read(name).url();
        if (!url.exists()
                || isPublic != null && (isPublic != url.isPublic() || url.lacksPermission())
                || hasNamedHost != null) {
            catalog.edit(name, function -> set(function.url(), isPublic, hasNamedHost));
            if (url.exists()) {
                awaitFrontEnds();
            }
            url = catalog.read(name).url();
        }
        output.out().println(frontEnd + url.path());
        output.tell(whoMayCall(url));
        if (frontEnd.isEmpty()) {
            output.tell(
                    "This is only the URL's path: put the address of a front end before it, or give 'berth functions url' --endpoint-url.");
        }
        final String hostUrl = hosts.urlOf(connection, name.tenant(), url.label());
        output.tell("Redirects, cookies and web pages work at its own host: " + hostUrl);
        if (url.isPublic() && url.hasNamedHost()) {
            output.tell("Anyone can guess that host. --remove-host replaces it with a secret one.");
        } else if (url.hasLostNamedHost()) {
            output.tell(
                    "Its former host %s is closed, because anyone could guess it. --add-host opens it again."
                            .formatted(hosts.urlOf(connection, name.tenant(), url.namedLabel())));
        } else if (!url.hasNamedHost() && hostUrl.startsWith("https:")) {
            output.tell(
                    "Berth orders no ACME certificate for that host, because that would publish it. --add-host gives the URL one that anyone can guess.");
        }
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("url", frontEnd.isEmpty() ? null : frontEnd + url.path());
        report.put("path", url.path());
        report.put("hostUrl", hostUrl);
        report.put("authType", url.asksForNoKey() ? "NONE" : "AWS_IAM");
        return report;
    }

    private String whoMayCall(final StoredUrl url) {
        if (url.lacksPermission()) {
            return "This URL is closed, because the function's policy does not make it public. 'berth functions url --auth none' opens it.";
        }
        return url.isPublic()
                ? "This URL is public: anyone who has it and can reach a front end can invoke the function. 'berth functions url --auth iam' restricts it."
                : "Requests to this URL must be signed with an access key of tenant "
                        + name.tenant()
                        + ".";
    }

    /** Front ends serve a URL with its former settings until then. */
    private static void awaitFrontEnds() {
        Await.until(SiteCatalog.PROPAGATION, () -> false);
    }

    private void set(final StoredUrl url, final Boolean isPublic, final Boolean hasNamedHost) {
        if (!url.exists() || isPublic != null) {
            url.setPublic(isPublic == null ? connection.localCluster() != null : isPublic);
        }
        if (hasNamedHost != null) {
            url.setNamedHost(hasNamedHost);
        }
    }

    /** Returns false if there was no URL. */
    boolean delete() {
        final boolean exists = catalog.read(name).url().exists();
        if (exists) {
            catalog.edit(name, function -> function.url().delete());
            awaitFrontEnds();
        }
        return exists;
    }
}
