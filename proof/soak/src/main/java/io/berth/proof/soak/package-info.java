/** {@code berth soak}: long loads, with per-minute latencies and checks for resource leaks. */
package io.berth.proof.soak;
