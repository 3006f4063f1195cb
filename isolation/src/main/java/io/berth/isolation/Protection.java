package io.berth.isolation;

/**
 * How a host does one part of isolation.
 *
 * @param name short and stable.
 * @param found what is used, or what is missing and what follows from that.
 * @param remedy empty if nothing is missing.
 */
public record Protection(String name, String found, String remedy) {
    public boolean isComplete() {
        return remedy.isEmpty();
    }
}
