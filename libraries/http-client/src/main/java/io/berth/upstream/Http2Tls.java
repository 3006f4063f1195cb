package io.berth.upstream;

import io.netty.handler.ssl.ApplicationProtocolConfig;

/** The negotiation of HTTP/2 in a TLS handshake. */
public final class Http2Tls {
    private Http2Tls() {}

    /** Offers these protocols by ALPN, the preferred one first. A peer may know none of them. */
    public static ApplicationProtocolConfig offering(final String... protocols) {
        return new ApplicationProtocolConfig(
                ApplicationProtocolConfig.Protocol.ALPN,
                ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                protocols);
    }
}
