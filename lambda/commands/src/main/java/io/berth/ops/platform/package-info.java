/** Plugs the Lambda platform into the {@code berth} command. */
package io.berth.ops.platform;
