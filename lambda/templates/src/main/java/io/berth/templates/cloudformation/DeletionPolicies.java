package io.berth.templates.cloudformation;

/** Reads the policies that keep a resource after the template has dropped or replaced it. */
final class DeletionPolicies {
    private DeletionPolicies() {}

    /** Either policy counts for both cases, because a new name looks like a removal. */
    static boolean of(final Resource resource) {
        final boolean onDeletion = of(resource.entry().get("DeletionPolicy"));
        return of(resource.entry().get("UpdateReplacePolicy")) || onDeletion;
    }

    static boolean of(final Property policy) {
        return !policy.oneOf("Delete", "Retain", "RetainExceptOnCreate").equals("Delete");
    }
}
