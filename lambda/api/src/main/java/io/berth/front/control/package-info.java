/** Lambda's control plane API. Its state is in the cluster, so any front end can serve it. */
package io.berth.front.control;
