package io.berth.routes;

/** The action that a policy must allow everybody, to open a URL with the auth type NONE. */
public final class UrlPermission {
    public static final String ACTION = "lambda:InvokeFunctionUrl";

    private UrlPermission() {}

    /** Returns whether a statement's action, which may end in a wildcard, includes this one. */
    public static boolean isCoveredBy(final String action) {
        return action.endsWith("*")
                ? ACTION.regionMatches(true, 0, action, 0, action.length() - 1)
                : ACTION.equalsIgnoreCase(action);
    }
}
