package io.berth.deploy;

import io.berth.aws.FunctionName;
import io.berth.catalog.StoredUrl;
import io.berth.templates.Addresses;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The addresses of one deployment. A function URL that exists keeps its ID. A new one gets its ID
 * here, because variables and outputs can refer to its host before it is created.
 */
public final class UrlIds implements Addresses {
    private final UnaryOperator<String> urlOfHost;
    private final AppCluster cluster;
    private final Map<String, Optional<String>> ids = new HashMap<>();

    /** {@code cluster} is null if the template is read without one. */
    public UrlIds(final UnaryOperator<String> urlOfHost, final AppCluster cluster) {
        this.urlOfHost = urlOfHost;
        this.cluster = cluster;
    }

    @Override
    public String urlOfHost(final String label) {
        return urlOfHost.apply(label);
    }

    @Override
    public String idOfUrl(final String function, final String alias) {
        return ids.computeIfAbsent(Release.qualified(function, alias), any -> find(function, alias))
                .orElse(null);
    }

    private Optional<String> find(final String function, final String alias) {
        if (cluster != null) {
            final FunctionName name = cluster.nameOf(function);
            final StoredUrl url = cluster.catalog.read(name).as(alias).url();
            if (url.exists()) {
                return url.hasNamedHost() ? Optional.empty() : Optional.of(url.id());
            }
        }
        return Optional.of(StoredUrl.newId());
    }
}
