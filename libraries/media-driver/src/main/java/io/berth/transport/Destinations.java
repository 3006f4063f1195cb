package io.berth.transport;

import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** A copy of a send endpoint's destinations, which Aeron does not expose. */
final class Destinations {
    final List<InetSocketAddress> addresses = new ArrayList<>(1);

    /** For a multi-destination channel, the entries that belong to the addresses. */
    private final List<Entry> entries = new ArrayList<>(0);

    private record Entry(String endpoint, long id) {}

    void add(final ChannelUri uri, final InetSocketAddress address, final long id) {
        addresses.add(address);
        entries.add(new Entry(uri.get(CommonContext.ENDPOINT_PARAM_NAME), id));
    }

    void remove(final InetSocketAddress address) {
        removeAt(addresses.indexOf(address));
    }

    void remove(final long id) {
        removeAt(entries.stream().map(Entry::id).toList().indexOf(id));
    }

    private void removeAt(final int index) {
        if (index >= 0) {
            addresses.remove(index);
            entries.remove(index);
        }
    }

    void move(final String endpoint, final InetSocketAddress address) {
        for (int i = 0; i < entries.size(); i++) {
            if (endpoint.equals(entries.get(i).endpoint)) {
                addresses.set(i, address);
            }
        }
    }
}
