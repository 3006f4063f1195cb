package io.berth.ops.cli;

import io.berth.front.FrontEndSettings;
import io.berth.ops.local.LocalCluster;
import io.berth.routes.HostNames;
import java.net.URI;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** Determines the URLs that a command prints for sites and function URLs. */
public final class HostOptions {
    @Option(
            names = "--domain",
            paramLabel = "DOMAIN",
            description =
                    "The front ends' berth.front.domain, to print URLs for a remote cluster. It may have a scheme and a port (default: the variable BERTH_DOMAIN, a joined cluster's, or localhost).")
    private String domain;

    /** Returns the URL of the host with this label, with a trailing slash. */
    public String urlOf(final ConnectOptions connection, final String tenant, final String label) {
        final URI base = base(connection);
        return base.getScheme()
                + "://"
                + HostNames.of(label, tenant, base.getHost())
                + (base.getPort() < 0 ? "" : ":" + base.getPort())
                + '/';
    }

    /**
     * Rejects an invalid domain, and warns if a remote cluster's is unknown. Call it before any
     * change.
     */
    public void check(final ConnectOptions connection, final Output output) {
        base(connection);
        if (given(connection).isEmpty() && !connection.isLocal()) {
            output.tell(
                    "warning: the URLs of hosts assume a front end at localhost:"
                            + FrontEndSettings.DEFAULT_PORT
                            + "; give its domain with --domain or BERTH_DOMAIN");
        }
    }

    private String given(final ConnectOptions connection) {
        final String typed =
                (domain == null ? System.getenv().getOrDefault("BERTH_DOMAIN", "") : domain)
                        .strip();
        return typed.isEmpty() ? connection.domain() : typed;
    }

    private URI base(final ConnectOptions connection) {
        final String given = given(connection);
        if (given.isEmpty()) {
            final URI local = localFrontEnd(connection);
            return URI.create(
                    local.getScheme() + "://" + HostNames.LOCAL_DOMAIN + ':' + local.getPort());
        }
        final Matcher form =
                Pattern.compile("(?i)(?:(https?)://)?(?:\\*\\.)*([^:/]+)(:\\d{1,5})?/?")
                        .matcher(given);
        Checks.check(form.matches(), "--domain must be a domain such as apps.example.com");
        return URI.create(
                Objects.toString(form.group(1), "https").toLowerCase(Locale.ROOT)
                        + "://"
                        + Checks.valid(() -> HostNames.normalized(form.group(2)))
                        + Objects.toString(form.group(3), ""));
    }

    private static URI localFrontEnd(final ConnectOptions connection) {
        final LocalCluster local =
                connection.isLocal() && LocalCluster.isIn(connection.directory())
                        ? connection.localCluster()
                        : null;
        return URI.create(
                local == null || local.frontEnds().processes().isEmpty()
                        ? "http://localhost:" + FrontEndSettings.DEFAULT_PORT
                        : local.frontEnds().url(0));
    }
}
