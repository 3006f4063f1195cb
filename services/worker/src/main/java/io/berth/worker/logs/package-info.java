/** What functions print: bounded files, the tail of a call, and reading the files for a node. */
package io.berth.worker.logs;
