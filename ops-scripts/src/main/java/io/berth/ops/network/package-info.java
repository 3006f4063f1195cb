/** The ports that a host's firewall must open, and the check of the paths between hosts. */
package io.berth.ops.network;
