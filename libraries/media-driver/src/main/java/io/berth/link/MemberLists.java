package io.berth.link;

import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Supplies the endpoints of each member. It returns the same list for as long as its source does.
 */
public final class MemberLists<T> implements Supplier<List<List<String>>> {
    private final Supplier<List<T>> source;
    private final Function<T, List<String>> endpoints;
    private List<T> members;
    private List<List<String>> lists;

    public MemberLists(final Supplier<List<T>> source, final Function<T, List<String>> endpoints) {
        this.source = source;
        this.endpoints = endpoints;
    }

    @Override
    public List<List<String>> get() {
        if (source.get() != members) {
            members = source.get();
            lists = members.stream().map(endpoints).toList();
        }
        return lists;
    }
}
