/** Measures the throughput of large payloads and their effect on the latency of small calls. */
package io.berth.proof.transfer;
