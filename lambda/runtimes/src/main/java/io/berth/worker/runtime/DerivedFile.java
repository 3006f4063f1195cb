package io.berth.worker.runtime;

import java.util.List;
import java.util.Map;

/**
 * How to make a file that speeds up a function's starts, such as a compile cache. The command runs
 * in a sandbox that has the function's code, layers and runtime, and must not run the function.
 *
 * @param kind a word for the file's name.
 * @param command prints the file and nothing else, on either stream, and exits with status 0. It
 *     prints nothing if a file would not help.
 * @param environment all of the command's variables. It gets none of the function's.
 * @param memoryMb the command's memory limit.
 */
public record DerivedFile(
        String kind, List<String> command, Map<String, String> environment, int memoryMb) {
    public DerivedFile {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
    }
}
