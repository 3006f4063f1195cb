/** Prometheus metrics and liveness and readiness probes, which processes serve over HTTP. */
package io.berth.metrics;
