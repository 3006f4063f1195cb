/**
 * Packs, checks and unpacks the zips, layers and images of functions, and caches them on workers.
 */
package io.berth.packaging;
