/** The commands for backups outside the hosts. */
package io.berth.ops.backups;
