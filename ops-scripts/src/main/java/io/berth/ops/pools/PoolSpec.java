package io.berth.ops.pools;

import io.berth.routes.HttpRoute;
import io.berth.routes.Pool;
import io.berth.wire.PoolSettings;
import io.berth.wire.ServerAddress;
import java.util.List;
import java.util.Map;

/**
 * All that one file says of a pool.
 *
 * @param front the part that front ends read, and {@code balanced} the balancer's.
 * @param site the site of the routes that name none, and of {@code hosts}.
 * @param routes the pool's, by site.
 */
public record PoolSpec(
        String tenant,
        String name,
        Pool front,
        PoolSettings balanced,
        String site,
        List<String> hosts,
        Map<String, List<HttpRoute>> routes) {

    /** Returns a server of the balancer's part. */
    static PoolSettings.Server serverOf(
            final ServerAddress address,
            final int slots,
            final int weight,
            final String models,
            final boolean isName) {
        final String options = address.options().text();
        return new PoolSettings.Server(
                address.url(),
                options.isEmpty() ? address.check() : address.check() + ' ' + options,
                slots,
                weight,
                models,
                isName);
    }

    static ServerAddress addressOf(final PoolSettings.Server server) {
        return ServerAddress.ofCode(server.address() + ' ' + server.check());
    }

    static List<String> modelsOf(final PoolSettings.Server server) {
        return server.models().isEmpty() ? List.of() : List.of(server.models().split(" "));
    }

    public String title() {
        return tenant + '/' + name;
    }
}
