package io.berth.worker.runtime;

import io.berth.isolation.GuestSpec;
import io.berth.worker.sandbox.SandboxSpec;
import java.util.Map;

/**
 * What to start for a function.
 *
 * @param spec the sandbox, with its {@link SandboxSpec#mismatch} if there is one.
 * @param interpreter null if the function's code is a program.
 * @param missing the files, by name, that would speed up later starts and do not exist yet.
 * @param spare null if the function cannot start in a spare sandbox.
 */
public record Launch(
        GuestSpec guest,
        SandboxSpec spec,
        Interpreter interpreter,
        Map<String, DerivedFile> missing,
        SparePlan spare) {}
