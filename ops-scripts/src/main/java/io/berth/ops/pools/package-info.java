/** The file of a pool, and its comparison with the cluster. */
package io.berth.ops.pools;
