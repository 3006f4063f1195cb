package io.berth.front.control;

import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.code.CodeClient;
import io.berth.front.invoke.RecursionPolicies.Policy;

/** A function's recursion setting, for the command line, which works without a front end. */
public final class StoredRecursion {
    private final Documents documents;
    private final StoredFunction function;

    public StoredRecursion(final CodeClient nodes, final FunctionVersions read) {
        documents = new Documents(nodes);
        function = StoredFunction.read(documents, read);
    }

    /** Returns the policy in effect for the version with these settings. */
    public Policy policy(final FunctionSettings version) {
        return RecursionRoutes.policyOf(function, () -> documents.manifest(version));
    }

    /** Stores the setting on the nodes, and returns the function with the document to commit. */
    public FunctionVersions store(final boolean allows) {
        function.edit()
                .put(
                        RecursionRoutes.FIELD,
                        allows ? RecursionRoutes.ALLOW : RecursionRoutes.TERMINATE);
        return function.versions()
                .withDocument(documents.store(function.name().tenant(), function.notes()));
    }
}
