/** The options, converters and base classes that all commands share. */
package io.berth.ops.cli;
