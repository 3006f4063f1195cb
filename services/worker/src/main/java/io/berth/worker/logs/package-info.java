/** What functions print: bounded files, and the tail of a call. */
package io.berth.worker.logs;
