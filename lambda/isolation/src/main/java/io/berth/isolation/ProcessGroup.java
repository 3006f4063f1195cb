package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Runs a guest in a plain process group, created by job control since macOS has no setsid(1). */
final class ProcessGroup implements Confinement {
    private static final String SUPERVISOR =
            "exec 3>&2 2>/dev/null; set -m; /bin/sh -s <&0 2>&3 3>&- & set +m; echo $! >\"$0\"; wait $!; status=$?; kill -s KILL -- -$!; exit $status";

    private final String bash;

    ProcessGroup() throws IOException {
        bash = Programs.require("bash", "bash");
    }

    @Override
    public boolean hasNamespaces() {
        return false;
    }

    @Override
    public String startScript(final GuestSpec spec, final long serial, final Path directory) {
        return "exec "
                + Programs.line(
                        List.of(bash, "-c", SUPERVISOR, PidFile.in(directory).file().toString()));
    }
}
