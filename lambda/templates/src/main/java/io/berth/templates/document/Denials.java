package io.berth.templates.document;

import io.berth.document.Node;
import java.util.regex.Pattern;

/** Finds the statements of IAM policies that deny access, which stop a deployment. */
public final class Denials {
    public static final String REASON =
            "Berth has no IAM, so nothing would enforce its Deny statement";

    /** Matches such a statement in JSON without white space. */
    public static final Pattern PATTERN = Pattern.compile("\"Effect\":\"Deny\"");

    private Denials() {}

    public static boolean occurIn(final Node node) {
        return PATTERN.matcher(node.toString()).find();
    }
}
