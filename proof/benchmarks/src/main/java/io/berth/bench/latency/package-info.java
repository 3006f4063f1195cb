/**
 * The side-by-side latency benchmark. Systems under test ("subjects"), each with its own server and
 * load generator processes, take short turns at being measured.
 */
package io.berth.bench.latency;
