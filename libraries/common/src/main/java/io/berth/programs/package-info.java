/** Finds and runs the programs of this host. */
package io.berth.programs;
