package io.berth.worker.process;

import io.berth.manifest.SecretReference;
import io.berth.requests.SecretSource;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The secrets of the tenant {@code shop}, as one node has them. */
final class FakeSecrets implements SecretSource {
    volatile Runnable beforeResponse = () -> {};
    volatile boolean isDown;
    private volatile Revision state;

    /** Sets the node's state. Each value also stands for its digest. */
    void set(final long entries, final Map<String, String> values) {
        state = new Revision(new Document("shop", values.toString()), entries, values);
    }

    @Override
    public Opened open(final Open request) {
        final Revision read = state;
        final Map<String, String> used = new HashMap<>(read.secrets());
        used.keySet().retainAll(SecretReference.namesIn(request.variables().values()));
        final Map<String, String> values = new HashMap<>(request.variables());
        values.replaceAll(
                (name, text) -> SecretReference.replaceIn(text, one -> used.get(one.name())));
        beforeResponse.run();
        return new Opened(values, new Revision(read.document(), read.entries(), used));
    }

    @Override
    public List<Revision> check(final Check request) throws IOException {
        if (isDown) {
            throw new IOException("no node responds");
        }
        return request.documents().equals(Set.of(state.document())) ? List.of() : List.of(state);
    }
}
