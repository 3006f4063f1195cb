/**
 * The commands: one class each, with small ones nested in their group. They declare and validate
 * options, and delegate the work to tools in other packages.
 */
package io.berth.ops.command;
