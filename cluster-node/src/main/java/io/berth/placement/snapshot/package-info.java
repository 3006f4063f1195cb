/** Interfaces for saving and loading the state as a sequence of records, without any I/O. */
package io.berth.placement.snapshot;
