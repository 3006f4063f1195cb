/** Reads the documents that earlier releases stored. */
package io.berth.manifest.migration;
