package io.berth.ops.command;

/** Marks a command that changes its cell, and therefore names it first. */
interface ChangesCell {}
