package io.berth.cluster;

/** A listener for service events of interest to operators. Implementations must not throw. */
public interface ServiceEvents extends IngressFaults {
    /** A DigestMark was applied (rule 37). */
    void onDigestMarked(long entries, long rollingDigest, long structuralDigest);

    /** Reports a placement that could not be signed, as this node has no key for the worker. */
    void onKeyMissing(String workerName);

    /** Reports a message that was dropped because it exceeds the size limit (rule 31). */
    void onOversizedEgress(int length);
}
