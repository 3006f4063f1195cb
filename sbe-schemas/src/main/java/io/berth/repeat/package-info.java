/** What front ends, nodes and workers tell each other of a request that was sent again. */
package io.berth.repeat;
