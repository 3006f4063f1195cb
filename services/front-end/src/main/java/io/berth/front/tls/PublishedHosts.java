package io.berth.front.tls;

import io.berth.aws.FunctionName;
import io.berth.concurrent.Throttle;
import io.berth.front.host.HostContent;
import io.berth.front.host.Hosts;
import io.berth.front.host.TenantHost;
import io.berth.routes.HostNames;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Decides which of the tenants' hosts get a certificate from the ACME server, which publishes them
 * in Certificate Transparency logs. Thread-safe.
 */
public final class PublishedHosts implements Function<String, CompletableFuture<Boolean>> {
    private final Hosts hosts;
    private final Function<TenantHost, CompletableFuture<HostContent>> contents;
    private final Consumer<String> log;
    private final Throttle complaints = new Throttle(TimeUnit.MINUTES.toNanos(5), System::nanoTime);

    public PublishedHosts(
            final Hosts hosts,
            final Function<TenantHost, CompletableFuture<HostContent>> contents,
            final Consumer<String> log) {
        this.hosts = hosts;
        this.contents = contents;
        this.log = log;
    }

    @Override
    public CompletableFuture<Boolean> apply(final String name) {
        return hosts.published(name)
                .map(host -> contents.apply(host).thenApply(content -> mayPublish(host, content)))
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    /** The auth type does not matter, because a URL keeps its host when it becomes public. */
    private boolean mayPublish(final TenantHost host, final HostContent content) {
        if (!(content instanceof final HostContent.OfUrl served)) {
            return content != null;
        }
        final FunctionName function = served.url().function();
        if (!HostNames.labelOfUrl(function.name(), function.qualifier(), served.url().id())
                .equals(host.label())) {
            return true;
        }
        if (complaints.admits(host.name())) {
            log.accept(
                    "the URL of %s/%s gets no public certificate, which would publish its secret host: use the URL's path, install a wildcard certificate, or run 'berth functions url %1$s/%2$s --add-host'"
                            .formatted(function.tenant(), function.inCluster()));
        }
        return false;
    }
}
