/** HTTP routes: their definition, how they are stored in the cluster, and how they are matched. */
package io.berth.routes;
