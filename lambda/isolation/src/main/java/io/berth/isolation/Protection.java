package io.berth.isolation;

/**
 * Describes how well a host supports one aspect of isolation.
 *
 * @param name a short, stable name for the aspect.
 * @param found the mechanism in use, or the missing feature and its consequence.
 * @param remedy how to get the missing feature, or empty if nothing is missing.
 */
public record Protection(String name, String found, String remedy) {
    public boolean isComplete() {
        return remedy.isEmpty();
    }
}
