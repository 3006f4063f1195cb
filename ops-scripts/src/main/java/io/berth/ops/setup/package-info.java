/** The commands that write a service's settings on its host. */
package io.berth.ops.setup;
