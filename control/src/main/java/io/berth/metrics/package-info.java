/**
 * What nodes and workers serve over HTTP: metrics for Prometheus, and whether they live and are
 * ready.
 */
package io.berth.metrics;
