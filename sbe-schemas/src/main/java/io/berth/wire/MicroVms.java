package io.berth.wire;

/** The values with which the protocol describes micro-VMs (rule 69). */
public final class MicroVms {

    /**
     * The label that the balancer gives to a worker that runs micro-VMs. No release accepts a colon
     * in a list of labels, so nobody can type it.
     */
    public static final String LABEL = "isolation:microvm";

    /** The {@code limitCurrent} of NO_LABELLED_WORKER if the tenant requires micro-VMs. */
    public static final int REQUIRED = 1;

    /** Replaces {@link #REQUIRED} if the function would run in a worker's own JVM. */
    public static final int IN_PROCESS = 2;

    private MicroVms() {}
}
