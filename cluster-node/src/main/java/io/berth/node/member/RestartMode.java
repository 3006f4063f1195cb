package io.berth.node.member;

import io.berth.config.ProcessProperties;

/** How a node restarts when an operator asks for it over the network. */
public enum RestartMode {
    /** The process exits, and its supervisor starts the installed version. */
    EXIT,
    /** The node rereads its settings and restarts within the process, without a supervisor. */
    IN_PROCESS;

    static RestartMode read(final ProcessProperties properties) {
        final boolean isService =
                Long.toString(ProcessHandle.current().pid())
                        .equals(System.getenv("SYSTEMD_EXEC_PID"));
        return properties.choice("berth.restart", RestartMode.class, isService ? EXIT : IN_PROCESS);
    }
}
