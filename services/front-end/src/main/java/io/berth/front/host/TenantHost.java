package io.berth.front.host;

import io.berth.routes.HostNames;

/**
 * A host that belongs to a tenant, and therefore does not serve the API. The exception is a local
 * host whose tenant does not exist.
 *
 * @param tenant null if the host is neither a tenant's nor the API's.
 * @param label the first label of {@code NAME.TENANT.DOMAIN}, or null for a custom host.
 * @param name the whole host name, in lower case and without a port.
 */
public record TenantHost(String tenant, String label, String name) {
    public boolean isLocal() {
        return name.endsWith('.' + HostNames.LOCAL_DOMAIN);
    }
}
