package io.berth.front.host;

import io.berth.control.requests.RouteName;
import io.berth.front.gateway.ServedSite;
import io.berth.front.url.FunctionUrl;
import io.berth.front.url.UrlSettings;

/** What a host serves. */
public sealed interface HostContent {
    /** The routes of a site. */
    record OfSite(ServedSite site) implements HostContent {}

    /**
     * A function URL.
     *
     * @param isSecret whether only its address protects the URL, and this host lacks the secret
     *     part.
     */
    record OfUrl(FunctionUrl url, UrlSettings settings, boolean isSecret, RouteName routeName)
            implements HostContent {
        public OfUrl(final FunctionUrl url, final UrlSettings settings, final boolean isSecret) {
            this(url, settings, isSecret, RouteName.ofUrl(url.function()));
        }
    }
}
