package io.berth.ops.cli;

import io.berth.config.IngressEndpoints;
import io.berth.errors.UserError;

/** A cluster's addresses, with the option, variable or file that they came from. */
record ClusterAddress(String ingress, String origin) {
    static ClusterAddress of(final String text, final String origin) {
        try {
            return new ClusterAddress(IngressEndpoints.parse(text), origin);
        } catch (final IllegalArgumentException ex) {
            throw new UserError(origin + ": " + ex.getMessage(), ex);
        }
    }
}
