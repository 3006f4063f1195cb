package io.berth.proof.partition;

import io.berth.ops.local.ProcessIdentity;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the namespaces and interfaces of a drill run after its process's PID and start time, so
 * that a later run can recognise the leftovers of a dead run.
 */
record RunName(long pid, long startTime) {
    private static final Pattern NAMESPACE = Pattern.compile("berth-(\\d+)-(\\d+)-.+");
    private static final Pattern INTERFACE = Pattern.compile("bth(\\d+)(?:v\\d+)?");

    static RunName ofThisProcess() {
        final long pid = ProcessHandle.current().pid();
        return new RunName(pid, ProcessIdentity.of(pid).map(ProcessIdentity::startTime).orElse(0L));
    }

    /** Returns the run that created a namespace, or empty if no drill created it. */
    static Optional<RunName> ofNamespace(final String namespace) {
        final Matcher matcher = NAMESPACE.matcher(namespace);
        return matcher.matches()
                ? Optional.of(
                        new RunName(
                                Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2))))
                : Optional.empty();
    }

    /** Returns the PID of the run that created an interface, or empty if no drill created it. */
    static Optional<Long> pidOfInterface(final String name) {
        final Matcher matcher = INTERFACE.matcher(name);
        return matcher.matches() ? Optional.of(Long.parseLong(matcher.group(1))) : Optional.empty();
    }

    String namespace(final String place) {
        return "berth-" + pid + "-" + startTime + "-" + place;
    }

    /** Returns the bridge's name, within Linux's limit of 15 characters. */
    String bridge() {
        return "bth" + pid;
    }

    String veth(final int index) {
        return "bth" + pid + "v" + index;
    }

    boolean isAlive() {
        return new ProcessIdentity(pid, startTime).isAlive();
    }
}
