/** What front ends, nodes and commands exchange about access keys, custom hosts and restarts. */
package io.berth.control.front;
