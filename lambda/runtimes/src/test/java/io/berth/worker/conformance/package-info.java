/** Compares Berth's bootstraps with recordings of AWS's runtime clients. */
package io.berth.worker.conformance;
