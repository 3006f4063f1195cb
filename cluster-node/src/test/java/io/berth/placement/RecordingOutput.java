package io.berth.placement;

import io.berth.placement.message.EgressMessage;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Keeps every output as its name and arguments, of a message its fields. */
public final class RecordingOutput {
    /** One output. */
    public record Said(String name, Object[] args) {
        public long longArg(final int at) {
            return ((Number) args[at]).longValue();
        }

        @Override
        public String toString() {
            return name + java.util.Arrays.toString(args);
        }
    }

    final List<Said> said = new ArrayList<>();

    public PlacementOutput asOutput() {
        return (PlacementOutput)
                Proxy.newProxyInstance(
                        PlacementOutput.class.getClassLoader(),
                        new Class<?>[] {PlacementOutput.class},
                        (proxy, method, args) -> {
                            said.add(
                                    args[0] instanceof EgressMessage message
                                            ? of(message)
                                            : new Said(method.getName(), args));
                            return null;
                        });
    }

    private static Said of(final EgressMessage message) {
        return new Said(
                Messages.name(message),
                Messages.fields(message.getClass()).stream()
                        .map(field -> Messages.value(field, message))
                        .toArray());
    }

    /** All that was listed in pages of this name. */
    @SuppressWarnings("unchecked")
    <T> List<T> listed(final String page) {
        return all(page).stream().flatMap(one -> ((List<T>) one.args()[3]).stream()).toList();
    }

    /** What was listed last in pages of this name. */
    <T> T lastListed(final String page) {
        final List<T> all = listed(page);
        return all.get(all.size() - 1);
    }

    public Said last(final String name) {
        for (int i = said.size() - 1; i >= 0; i--) {
            if (said.get(i).name().equals(name)) {
                return said.get(i);
            }
        }
        throw new AssertionError("never said " + name + ": " + said);
    }

    Said only(final String name) {
        final List<Said> all = all(name);
        if (all.size() != 1) {
            throw new AssertionError("said " + all.size() + " times " + name + ": " + said);
        }
        return all.get(0);
    }

    List<Said> all(final String name) {
        return said.stream().filter(s -> s.name().equals(name)).collect(Collectors.toList());
    }

    boolean has(final String name) {
        return !all(name).isEmpty();
    }

    public void clear() {
        said.clear();
    }
}
