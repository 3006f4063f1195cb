package io.berth.bench;

import io.berth.wire.Drafts;
import java.util.Map;

/** A performance target and its measurement. The bound and the measured value are display text. */
public record Target(String name, String bound, String measured, boolean met) {
    /** Returns the fields for the JSON report. */
    public Map<String, Object> toMap() {
        return Drafts.values(this);
    }
}
