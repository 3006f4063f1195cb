package io.berth.ops.routes;

import io.berth.errors.Failure;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.FunctionOptions;
import io.berth.routes.Site;
import java.util.Locale;

/** A site and its tenant. */
record SiteName(String tenant, String name) {
    static final String HELP = "The site, as NAME or TENANT/NAME.";

    /** Parses {@code NAME} or {@code TENANT/NAME}. {@code givenTenant} may be null. */
    static SiteName parse(final String written, final String givenTenant) {
        final int slash = written.lastIndexOf('/');
        final String prefix = slash < 0 ? givenTenant : written.substring(0, slash).strip();
        Checks.check(
                !written.contains("://")
                        && !written.strip().startsWith("/")
                        && !written.strip().endsWith("/"),
                "name the site as NAME or TENANT/NAME; 'berth routes list' shows the sites");
        Checks.check(
                givenTenant == null || givenTenant.equals(prefix),
                "SITE and --tenant name different tenants");
        final String name = written.substring(slash + 1).strip().toLowerCase(Locale.ROOT);
        return new SiteName(
                new FunctionOptions(prefix, "").tenant(),
                Checks.valid(() -> Site.empty(name)).name());
    }

    /** Returns a function's name without the tenant, which must be the site's. */
    String function(final String written) {
        final String function = written.strip().replaceFirst(":\\$LATEST$", "");
        final int slash = function.lastIndexOf('/');
        Checks.check(
                slash < 0 || function.substring(0, slash).equals(tenant),
                "a site can only use functions of its own tenant, which is "
                        + tenant
                        + "; --tenant selects another");
        return function.substring(slash + 1);
    }

    Failure unknown() {
        return new Failure("no site " + this + ": see 'berth routes list'");
    }

    @Override
    public String toString() {
        return tenant + '/' + name;
    }
}
