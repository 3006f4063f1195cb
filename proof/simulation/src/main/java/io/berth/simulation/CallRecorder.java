package io.berth.simulation;

import io.berth.simulation.model.Call;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the calls made on an interface {@code T}: the outputs of a state machine, or the commands
 * that the simulated Raft log passes to it.
 */
public final class CallRecorder<T> {
    private final T target;
    private List<Call> calls = new ArrayList<>();

    public CallRecorder(final Class<T> type) {
        target =
                type.cast(
                        Proxy.newProxyInstance(
                                type.getClassLoader(), new Class<?>[] {type}, this::onCall));
    }

    /** Returns the proxy whose calls are recorded. */
    public T target() {
        return target;
    }

    /** Returns and clears the recorded calls. */
    public List<Call> take() {
        final List<Call> taken = calls;
        calls = new ArrayList<>();
        return taken;
    }

    private Object onCall(final Object proxy, final Method method, final Object[] arguments) {
        if (method.getDeclaringClass() == Object.class) {
            return onObjectMethod(proxy, method, arguments);
        }
        calls.addAll(Call.of(method, arguments == null ? new Object[0] : arguments));
        return null;
    }

    private static Object onObjectMethod(
            final Object proxy, final Method method, final Object[] arguments) {
        return switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> "recorder";
        };
    }
}
