package io.berth.routes.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.Issuers;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.routes.SiteJson;

/** Reads a site that any release has stored. It never opens a route that was protected. */
public final class StoredSites {
    private static final Authorizer WITHOUT_AUDIENCE =
            new Authorizer.Closed(
                    "its Cognito authorizer has another issuer and no audience: run 'berth deploy --parameter AUTHORIZER.Audience=CLIENT'");

    private StoredSites() {}

    /** Like {@link SiteJson#parse}, for every stored format. */
    public static Site read(final JsonNode stored) {
        final JsonNode json = stored.deepCopy();
        if (json.path("authorizers") instanceof final ArrayNode authorizers) {
            for (int i = 0; i < authorizers.size(); i++) {
                if (lacksAudience(authorizers.get(i))) {
                    authorizers.set(i, SiteJson.of(WITHOUT_AUDIENCE));
                }
            }
        }
        final Site site = SiteJson.parse(json);
        return json.has("api") ? site : site.withApi(kindOf(site));
    }

    /** Up to 0.5, such an authorizer accepted the tokens of all of a provider's applications. */
    private static boolean lacksAudience(final JsonNode authorizer) {
        return authorizer.path("type").asText().equals(Authorizer.Jwt.Kind.COGNITO.name())
                && authorizer.path("audiences").isEmpty()
                && authorizer.path("audiencePattern").asText().isEmpty()
                && !authorizer
                        .path("issuers")
                        .valueStream()
                        .map(issuer -> Issuers.normalized(issuer.asText()))
                        .allMatch(Issuers::isUserPool);
    }

    /**
     * Release 0.3 stored no kind. The result is never {@link ApiKind#HTTP}, because 0.3 applied the
     * rules of REST APIs to all sites, and what those protected must stay protected.
     */
    private static ApiKind kindOf(final Site site) {
        final boolean hasRestFeature =
                !site.stage().binaryTypes().isEmpty()
                        || site.routes().stream().anyMatch(StoredSites::hasTokenAuthorizer);
        return hasRestFeature
                        && site.routes().stream()
                                .allMatch(route -> route.format() == PayloadFormat.V1)
                ? ApiKind.REST
                : ApiKind.UNKNOWN;
    }

    private static boolean hasTokenAuthorizer(final HttpRoute route) {
        return route.authorizer() instanceof final Authorizer.Lambda lambda
                && lambda.style() == Authorizer.Style.TOKEN;
    }
}
