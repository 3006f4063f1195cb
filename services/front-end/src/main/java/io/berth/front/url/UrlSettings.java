package io.berth.front.url;

import io.berth.front.pool.ServedPool;
import io.berth.routes.Cors;

/**
 * The settings of a function URL.
 *
 * @param isPublic whether the URL can be called without an access key.
 * @param cors null if the function handles CORS itself.
 * @param takesHttp whether requests pass through to attached servers, instead of becoming events.
 * @param lacksPermission whether the URL is closed to everybody, until its policy opens it.
 * @param pool null unless the function is a pool with settings for front ends.
 */
public record UrlSettings(
        boolean isPublic,
        boolean isStreamed,
        Cors cors,
        boolean takesHttp,
        boolean lacksPermission,
        ServedPool pool) {
    /** Creates the settings of a function that takes events. */
    public UrlSettings(final boolean isPublic, final boolean isStreamed, final Cors cors) {
        this(isPublic, isStreamed, cors, false, false, null);
    }
}
