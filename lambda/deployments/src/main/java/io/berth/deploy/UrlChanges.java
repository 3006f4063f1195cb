package io.berth.deploy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.StoredUrl;
import io.berth.routes.Authorizer;
import io.berth.templates.FunctionSpec;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Plans the URLs of one function and of its aliases. */
final class UrlChanges {
    private final Plan plan;
    private final FunctionSpec spec;

    UrlChanges(final Plan plan, final FunctionSpec spec) {
        this.plan = plan;
        this.spec = spec;
    }

    /** {@code live} is null for a new function. */
    void plan(final StoredFunction live) {
        for (final FunctionSpec.Url url : spec.urls()) {
            final StoredUrl now = live == null ? null : live.as(url.alias()).url();
            final Step step = () -> edit(url.alias(), stored -> replace(stored, url));
            if (now == null || !now.exists()) {
                if (url.id() == null && url.isPublic()) {
                    plan.cluster.notices.accept(
                            "this release refers to the URL of %s by a host that anyone can guess, which stays closed until you run 'berth functions url %s/%1$s --add-host'"
                                    .formatted(
                                            Release.qualified(spec.name(), url.alias()),
                                            plan.cluster.nameOf(spec.name()).tenant()));
                }
                plan.create(
                        Plan.Phase.URLS, resourceOf(url.alias()), protection(url.isPublic()), step);
            } else {
                // A rollback must not bring back an address that its owner has replaced.
                if (url.id() != null && !url.id().equals(now.id())) {
                    plan.cluster.notices.accept(
                            "the URL of %s keeps its present address, which this release's variables and outputs lack: deploy the template again to update them"
                                    .formatted(Release.qualified(spec.name(), url.alias())));
                }
                plan.update(
                        Plan.Phase.URLS,
                        resourceOf(url.alias()),
                        new Differences()
                                .value(
                                        "protection",
                                        now.lacksPermission()
                                                ? "closed"
                                                : protection(now.isPublic()),
                                        protection(url.isPublic()))
                                .value("streaming", now.isStreamed(), url.isStreamed())
                                .name("CORS", now.cors(), url.cors()),
                        step);
            }
        }
        planDeletions(live);
    }

    void planDeletions(final StoredFunction live) {
        for (final Optional<String> dropped : plan.dropped(this::aliasesIn)) {
            final String alias = dropped.orElse(null);
            if (live != null && live.as(alias).url().exists()) {
                plan.delete(
                        Plan.Phase.OLD_SETTINGS,
                        resourceOf(alias),
                        () -> edit(alias, StoredUrl::delete));
            }
        }
    }

    static String protection(final boolean isPublic) {
        return (isPublic ? Authorizer.PUBLIC : Authorizer.IAM).toString();
    }

    private Stream<Optional<String>> aliasesIn(final Release release) {
        return release.functions().stream()
                .filter(one -> one.name().equals(spec.name()))
                .flatMap(one -> one.urls().stream())
                .map(url -> Optional.ofNullable(url.alias()));
    }

    private Plan.Resource resourceOf(final String alias) {
        return new Plan.Resource("URL", Release.qualified(spec.name(), alias));
    }

    private void edit(final String alias, final Consumer<StoredUrl> change) {
        plan.cluster.catalog.edit(
                plan.cluster.nameOf(spec.name()).withQualifier(alias),
                function -> change.accept(function.url()));
    }

    private static void replace(final StoredUrl stored, final FunctionSpec.Url url) {
        // The release's variables and outputs already have the URL's host.
        if (!stored.exists() && url.id() != null) {
            stored.create(url.id());
        }
        stored.setPublic(url.isPublic())
                .put(StoredUrl.MODE, url.isStreamed() ? "RESPONSE_STREAM" : "BUFFERED")
                .<ObjectNode>set(StoredUrl.CORS, url.cors() == null ? null : url.cors().toJson())
                .removeNulls();
    }
}
