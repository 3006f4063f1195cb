/** Threads, waiting, and the fair division of resources among tenants. */
package io.berth.concurrent;
