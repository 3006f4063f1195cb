/** Asks the cluster for the functions, URLs and sites on which calls depend. */
package io.berth.front.directory;
