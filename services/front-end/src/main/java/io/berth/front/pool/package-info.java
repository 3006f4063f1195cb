/** Finds the team of each request for a pool, and counts what teams use. */
package io.berth.front.pool;
