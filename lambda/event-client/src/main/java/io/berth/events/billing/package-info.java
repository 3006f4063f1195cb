/** Turns the counts of workers and front ends into usage reports, and delivers them. */
package io.berth.events.billing;
