package io.berth.catalog;

import io.berth.aws.FunctionName;
import io.berth.client.ClusterHandle;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * The Lambda platform's share in the changes of a {@link Catalog}. Methods block and are
 * thread-safe.
 */
public interface CatalogExtension {
    /** Is found by {@link java.util.ServiceLoader}, and gets the arguments of the catalog. */
    interface Provider {
        CatalogExtension extend(
                Catalog catalog,
                ClusterHandle cluster,
                Duration timeout,
                boolean isServer,
                Consumer<String> warnings);
    }

    /**
     * Checks a change that publishes a function or replaces its code, and returns the function with
     * the notes to commit.
     */
    FunctionVersions admit(
            FunctionName name, FunctionVersions read, FunctionSettings current, Change change);

    /** {@code before} is null for a new function. */
    default void beforeNewCode(final FunctionName name, final FunctionInfo before) {}

    /** Follows a committed change, so it must not throw. */
    default void afterNewCode(
            final FunctionName name, final FunctionInfo before, final Change change) {}

    /** Throws if {@link #onDeleted} could not do its work. */
    void requireRemovable(FunctionName name);

    /** Removes what a new function or alias of this name would inherit. It must not throw. */
    void onDeleted(FunctionName name);
}
