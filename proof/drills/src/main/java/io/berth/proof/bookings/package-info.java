/** Benchmarks of bookings on local clusters. */
package io.berth.proof.bookings;
