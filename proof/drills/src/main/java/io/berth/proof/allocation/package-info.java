/** {@code berth bench alloc}: the bytes that nodes, workers and the client allocate per call. */
package io.berth.proof.allocation;
