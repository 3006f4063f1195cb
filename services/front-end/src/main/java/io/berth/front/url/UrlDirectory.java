package io.berth.front.url;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.aws.FunctionName;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.lookup.Lookups;
import java.security.MessageDigest;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Finds the settings of function URLs by their path, through {@link Lookups}. Thread-safe. */
public final class UrlDirectory {
    private static final String SUBJECT = "function URLs";

    private final Lookups<FunctionName, Entry> lookups;

    /** The ID and settings of a function's or alias's URL. */
    public record Entry(String id, UrlSettings settings) {}

    /** {@code cluster} is a blocking lookup that returns null if the function has no URL. */
    public UrlDirectory(final Function<FunctionName, Entry> cluster, final LeaderWatch leader) {
        lookups = new Lookups<>(SUBJECT, FunctionName::tenant, cluster, leader);
    }

    UrlDirectory(
            final Function<FunctionName, Entry> cluster,
            final LeaderWatch leader,
            final Function<String, Executor> forKnown,
            final Function<String, Executor> forUnknown) {
        lookups =
                new Lookups<>(SUBJECT, FunctionName::tenant, cluster, leader, forKnown, forUnknown);
    }

    /** See {@link Lookups#addTenants}. */
    public void addTenants(final Set<String> names) {
        lookups.addTenants(names);
    }

    /** See {@link Lookups#isInUse}. */
    public boolean isInUse() {
        return lookups.isInUse();
    }

    /** Returns the URL's settings. The future completes with null if there is no such URL. */
    CompletableFuture<UrlSettings> find(final FunctionUrl url) {
        return lookups.find(url.function())
                .thenApply(entry -> entry != null && hasId(entry, url) ? entry.settings : null);
    }

    private static boolean hasId(final Entry entry, final FunctionUrl url) {
        return MessageDigest.isEqual(entry.id.getBytes(UTF_8), url.id().getBytes(UTF_8));
    }

    /** Invalidates the cached lookups of a function that this front end has changed. */
    public void forget(final FunctionName function) {
        lookups.forget(
                other ->
                        other.tenant().equals(function.tenant())
                                && other.name().equals(function.name()));
    }

    /** See {@link Lookups#refresh}. */
    public void refresh() {
        lookups.refresh();
    }
}
