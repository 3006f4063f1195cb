/** Reads the documents that earlier releases stored. */
package io.berth.code.migration;
