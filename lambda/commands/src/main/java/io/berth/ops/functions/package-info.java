/** The commands and options that give a function its code, and rollouts. */
package io.berth.ops.functions;
