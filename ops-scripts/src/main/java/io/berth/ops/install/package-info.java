/** Sets a host up as a node or worker: addresses, settings, owners of files. */
package io.berth.ops.install;
