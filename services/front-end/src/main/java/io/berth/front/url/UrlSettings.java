package io.berth.front.url;

import io.berth.routes.Cors;

/**
 * The settings of a function URL.
 *
 * @param isPublic whether the URL can be called without an access key.
 * @param cors null if the function handles CORS itself.
 */
public record UrlSettings(boolean isPublic, boolean isStreamed, Cors cors) {}
