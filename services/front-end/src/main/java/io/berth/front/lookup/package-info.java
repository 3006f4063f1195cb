/** What a front end remembers of the cluster, and for how long it may rely on that. */
package io.berth.front.lookup;
