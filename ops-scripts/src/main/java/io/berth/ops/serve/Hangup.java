package io.berth.ops.serve;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.function.Consumer;

/** Handles SIGHUP, for which the JDK has only an API that its compiler always warns of. */
final class Hangup {
    private Hangup() {}

    /** The task runs on a new thread for each signal. */
    static void onSignal(final Runnable task, final Consumer<String> log) {
        try {
            final Class<?> signal = Class.forName("sun.misc.Signal");
            final Class<?> handler = Class.forName("sun.misc.SignalHandler");
            final MethodHandle run =
                    MethodHandles.publicLookup()
                            .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                            .bindTo(task);
            final Object former =
                    signal.getMethod("handle", signal, handler)
                            .invoke(
                                    null,
                                    signal.getConstructor(String.class).newInstance("HUP"),
                                    MethodHandleProxies.asInterfaceInstance(
                                            handler, MethodHandles.dropArguments(run, 0, signal)));
            if (former == handler.getField("SIG_IGN").get(null)) {
                log.accept("warning: SIGHUP is ignored, as under nohup: use 'berth apply' instead");
            }
        } catch (final ReflectiveOperationException failure) {
            log.accept("warning: this Java cannot handle SIGHUP: use 'berth apply' instead");
        }
    }
}
