package io.berth.worker.runtime;

import io.berth.isolation.GuestSpec;
import io.berth.worker.sandbox.SandboxSpec;

/**
 * What to start for a function.
 *
 * @param spec the sandbox, with its {@link SandboxSpec#mismatch} if there is one.
 * @param interpreter null if the function's code is a program.
 */
public record Launch(GuestSpec guest, SandboxSpec spec, Interpreter interpreter) {}
