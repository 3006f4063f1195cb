/** What bookings must show, measured on real cells. */
package io.berth.proof.bookings;
