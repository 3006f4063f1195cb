package io.berth.templates;

/** Where an application's sites and function URLs are served. Its template can refer to that. */
@FunctionalInterface
public interface Addresses {
    /** Returns the URL of the host with this label, with a trailing slash. */
    String urlOfHost(String label);

    /**
     * Returns the ID that a function URL has or will get, or null if the function's name is its
     * host. {@code alias} is null for the function's own URL.
     */
    default String idOfUrl(final String function, final String alias) {
        return null;
    }
}
