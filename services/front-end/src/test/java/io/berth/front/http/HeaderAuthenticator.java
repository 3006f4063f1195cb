package io.berth.front.http;

import io.berth.concurrent.TenantShares;

/** Takes the caller's tenant from the header Tenant, without any check. */
public interface HeaderAuthenticator extends Authenticator {
    @Override
    default String admit(final Request request) {
        return request.headers().get("Tenant", TenantShares.NO_TENANT);
    }

    @Override
    default Caller identify(final Request request) {
        return new Caller(request.header("Tenant"), "", request.headers().get("Authorization", ""));
    }
}
