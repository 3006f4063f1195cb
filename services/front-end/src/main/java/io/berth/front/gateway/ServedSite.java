package io.berth.front.gateway;

import io.berth.aws.Arn;
import io.berth.aws.FunctionName;
import io.berth.routes.RouteTree;
import io.berth.routes.Site;

/** A tenant's site, prepared for serving. */
public record ServedSite(String tenant, Site site, RouteTree routes) {
    public ServedSite(final String tenant, final Site site) {
        this(tenant, site, new RouteTree(site));
    }

    /** Returns the tenant's function for {@code NAME} or {@code NAME:QUALIFIER}. */
    FunctionName function(final String name) {
        final int colon = name.indexOf(':');
        return new FunctionName(
                tenant,
                Arn.DEFAULT_REGION,
                colon < 0 ? name : name.substring(0, colon),
                colon < 0 ? null : name.substring(colon + 1));
    }
}
