package io.berth.ops.cli;

import io.berth.config.IngressEndpoints;
import io.berth.errors.UserError;

/** A cluster's addresses, with the option, variable or file that they came from. */
record CellAddress(String ingress, String origin) {
    static CellAddress of(final String text, final String origin) {
        try {
            return new CellAddress(IngressEndpoints.parse(text), origin);
        } catch (final IllegalArgumentException ex) {
            throw new UserError(origin + ": " + ex.getMessage(), ex);
        }
    }
}
