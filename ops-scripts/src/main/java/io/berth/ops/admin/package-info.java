/** Sends the commands' requests to a cluster and turns the responses into reports. */
package io.berth.ops.admin;
