/** Sets up a host as a node or worker: addresses, settings and file ownership. */
package io.berth.ops.install;
