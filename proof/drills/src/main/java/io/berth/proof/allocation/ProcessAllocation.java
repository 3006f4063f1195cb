package io.berth.proof.allocation;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The allocation rate of one process or thread.
 *
 * @param idleBytesPerS bytes allocated per second without load.
 * @param bytesPerS bytes allocated per second under load.
 * @param collections garbage collections under load, or -1 if the row covers only part of a JVM.
 */
public record ProcessAllocation(
        String name,
        String role,
        double idleBytesPerS,
        double bytesPerS,
        double callsPerS,
        long collections) {

    public double bytesPerCall() {
        return callsPerS == 0 ? 0 : bytesPerS / callsPerS;
    }

    /** Returns the bytes allocated per call after subtracting the idle allocation rate. */
    public double bytesPerCallAboveIdle() {
        return callsPerS == 0 ? 0 : (bytesPerS - idleBytesPerS) / callsPerS;
    }

    Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("name", name);
        map.put("role", role);
        map.put("idleBytesPerS", idleBytesPerS);
        map.put("bytesPerS", bytesPerS);
        map.put("callsPerS", callsPerS);
        map.put("bytesPerCall", bytesPerCall());
        map.put("bytesPerCallAboveIdle", bytesPerCallAboveIdle());
        map.put("collections", collections);
        return map;
    }
}
