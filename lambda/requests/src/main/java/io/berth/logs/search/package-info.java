/** Queries for function logs and their responses, shared by workers, nodes and tools. */
package io.berth.logs.search;
