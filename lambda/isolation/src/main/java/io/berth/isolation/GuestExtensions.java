package io.berth.isolation;

import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

/**
 * The programs of {@link GuestSpec#extensions}. They start at once, whereas the guest's command,
 * the runtime, waits for {@link #startRuntime}. The guest ends when all of them have exited.
 *
 * <p>Exits are reported from inside the sandbox, so a guest can forge or withhold its own. Only
 * {@link Guest#end} is certain.
 */
public interface GuestExtensions {
    /** Returns the merged output of all extensions, which behaves like {@link Guest#output}. */
    InputStream output();

    void startRuntime();

    /** Returns a future that completes if the runtime exits before the guest ends. */
    CompletableFuture<GuestEnd> runtimeExit();

    /** Returns a future that completes if this extension exits before the guest ends. */
    CompletableFuture<GuestEnd> exit(int index);
}
