/** Sandboxes that are isolated and run their interpreter before they have a function. */
package io.berth.worker.spare;
