package io.berth.ops.command;

import io.berth.ops.doctor.Finding;
import io.berth.ops.doctor.WorkerChecks;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;

/**
 * What the Lambda platform adds to the balancer's commands. Each default is the balancer's own
 * behaviour. Options come as new picocli mixins.
 */
public interface Platform {
    /** The platform, or these defaults if it is not installed. */
    Platform INSTALLED = ServiceLoader.load(Platform.class).findFirst().orElse(new Platform() {});

    /** Returns whether the platform is installed. */
    default boolean exists() {
        return false;
    }

    /** Returns the commands to add below a command, such as {@code berth} or {@code functions}. */
    default List<Class<?>> commandsOf(final String parent) {
        return List.of();
    }

    default FunctionCode functionCode() {
        return new FunctionCode();
    }

    default CodeReports codeReports() {
        return new CodeReports() {};
    }

    default InvokeCommand.Async async() {
        return new InvokeCommand.Async();
    }

    default ClusterStartCommand.MoreOptions startOptions() {
        return new ClusterStartCommand.MoreOptions();
    }

    default WorkerChecks.Sandboxes sandboxChecks() {
        return new WorkerChecks.Sandboxes() {};
    }

    /** Returns what the doctor finds about an event store member, beyond the needs of a node. */
    default List<Finding> examineMember(final Path settings) {
        return List.of();
    }
}
