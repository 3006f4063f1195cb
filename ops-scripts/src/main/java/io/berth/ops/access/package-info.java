/** The commands for the cluster's access keys and custom hosts. */
package io.berth.ops.access;
