/** The lines of function logs, and the notes that front ends add to them. */
package io.berth.logs;
