/** The code of functions: archives, manifests, the nodes' store and the workers' cache. */
package io.berth.code;
