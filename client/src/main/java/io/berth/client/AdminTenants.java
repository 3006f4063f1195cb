package io.berth.client;

import io.berth.schemas.protocol.AdminResultDecoder;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.SetIsolationEncoder;
import io.berth.schemas.protocol.SetTenantEncoder;
import io.berth.wire.Downgrade;
import io.berth.wire.NameText;
import io.berth.wire.StructureCheck;

/** Sends the commands of an {@link AdminClient} that create or change tenants. */
record AdminTenants(AdminClient client, AdminQuestions questions) {
    AdminReply set(
            final String tenant,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued) {
        final SetTenantEncoder message = tenantMessage(tenant, concurrencyLimit, weight, maxQueued);
        // Schema version 2 leaves the quotas unchanged.
        final int length =
                new Downgrade(StructureCheck.protocol()).to(2, questions.buffer, message.limit());
        return (AdminReply) questions.ask("set tenant", length, AdminResultDecoder.TEMPLATE_ID);
    }

    AdminReply set(
            final String tenant,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued,
            final TenantQuotas quotas) {
        return questions.command(
                "set tenant",
                tenantMessage(tenant, concurrencyLimit, weight, maxQueued)
                        .memoryQuotaMb(quotas.memoryMb())
                        .codeQuotaMb(quotas.codeMb()));
    }

    AdminReply requireMicroVms(final String tenant, final boolean areRequired) {
        checkName(tenant);
        return questions.command(
                "set the tenant's isolation",
                questions
                        .begin(new SetIsolationEncoder())
                        .requiresMicroVms(areRequired ? BooleanType.TRUE : BooleanType.FALSE)
                        .tenant(tenant));
    }

    private SetTenantEncoder tenantMessage(
            final String tenant,
            final long concurrencyLimit,
            final int weight,
            final long maxQueued) {
        checkName(tenant);
        final SetTenantEncoder message = questions.begin(new SetTenantEncoder());
        message.concurrencyLimit(concurrencyLimit)
                .weight(weight)
                .maxQueued(maxQueued)
                .tenant(tenant);
        return message;
    }

    private void checkName(final String tenant) {
        AdminNames.checkName("tenant", tenant);
        AdminNames.checkNewName(
                "tenant",
                tenant,
                NameText.tenantFault(tenant),
                () -> client.describeTenant(tenant) != null);
    }
}
