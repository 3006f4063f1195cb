package io.berth.catalog;

import io.berth.client.AdminClient;
import io.berth.client.Handovers;
import java.util.function.Function;

/** Lends an admin client for one request at a time, and reports its errors as {@code Failure}. */
public interface Admin extends Handovers.Session {
    /** Like {@link #ask}, for a request that the audit log records. */
    default <T> T change(final Function<AdminClient, T> request) {
        return ask(request);
    }

    /** Lends a client that only the calling thread uses. Its errors stay as they are. */
    static Admin of(final AdminClient client) {
        return new Admin() {
            @Override
            public <T> T ask(final Function<AdminClient, T> request) {
                return request.apply(client);
            }
        };
    }
}
