package io.berth.requests;

/** The memory of the provisioned sandboxes of a function or version that have finished starting. */
public record ProvisionedMemory(String tenant, String function, long memoryMb) {
    /** The leader's route that lists it for all functions. */
    public static final String PATH = "/provisioned";
}
