package io.berth.client;

import io.berth.schemas.protocol.DescribeTenantDocumentEncoder;
import io.berth.schemas.protocol.SetTenantDocumentEncoder;
import io.berth.schemas.protocol.TenantDocumentDecoder;
import io.berth.wire.NameText;

/**
 * Reads and replaces the digest of a tenant's document through an {@link AdminClient}, on that
 * client's thread. The document itself is a file in the code store.
 */
public final class AdminDocuments {
    /** The feature level from which tenants have documents. */
    public static final int FEATURE_LEVEL = 3;

    private final AdminClient client;
    private final AdminQuestions questions;

    AdminDocuments(final AdminClient client, final AdminQuestions questions) {
        this.client = client;
        this.questions = questions;
    }

    /** Returns the digest, or an empty string if there is no document or no such tenant. */
    public String read(final String tenant) {
        AdminNames.checkName("tenant", tenant);

        return questions.info(
                "read the tenant's document",
                questions.begin(new DescribeTenantDocumentEncoder()).tenant(tenant),
                TenantDocumentDecoder.TEMPLATE_ID);
    }

    /**
     * Replaces the digest if it is still {@code expected}, and creates the tenant if necessary. The
     * reply is ALREADY_EXISTS if it has changed since it was read.
     *
     * @param digest must never have been the tenant's before, or a delayed resend of an earlier
     *     change could apply again.
     * @param note describes the change in the audit log, in at most 200 characters.
     */
    public AdminReply replace(
            final String tenant, final String expected, final String digest, final String note) {
        AdminNames.checkName("tenant", tenant);
        AdminNames.checkNewName(
                "tenant",
                tenant,
                NameText.tenantFault(tenant),
                () ->
                        tenant.equals(NameText.CLUSTER_TENANT)
                                || client.describeTenant(tenant) != null);

        return questions.command(
                "change the tenant's document",
                questions
                        .begin(new SetTenantDocumentEncoder())
                        .tenant(tenant)
                        .expected(expected)
                        .document(digest)
                        .note(note));
    }
}
