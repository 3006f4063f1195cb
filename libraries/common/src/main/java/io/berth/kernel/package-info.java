/** Reads what Linux reports about processes and cgroups, above all their CPU time. */
package io.berth.kernel;
