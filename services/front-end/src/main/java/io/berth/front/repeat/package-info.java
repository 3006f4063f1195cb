/** Deduplicates SDK retries, so that a request runs at most once across all front ends. */
package io.berth.front.repeat;
