package io.berth.requests;

import io.berth.control.ControlException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Where a worker gets the secrets of its sandboxes. In all requests, {@code entries} is the number
 * of log entries that the node must have applied. Methods block.
 */
public interface SecretSource {
    /** Asks for the values of a sandbox's variables, which are given with their references. */
    record Open(long sandboxId, long entries, Map<String, String> variables) {}

    /** The variables with their values, and the state from which they were read. */
    record Opened(Map<String, String> variables, Revision revision) {
        @Override
        public String toString() {
            return variables.keySet().toString();
        }
    }

    /** A tenant's document as a worker has last seen it. */
    record Document(String tenant, String digest) {}

    /** The identities of encrypted values by their names, after this many log entries. */
    record Revision(Document document, long entries, Map<String, String> secrets) {}

    /** Asks which of these documents have been replaced. */
    record Check(long entries, Set<Document> documents) {}

    /**
     * @throws ControlException if a retry cannot help, as when a secret or the master key is
     *     missing.
     */
    Opened open(Open request) throws IOException;

    /** Returns the current revision of each tenant whose document differs. */
    List<Revision> check(Check request) throws IOException;
}
