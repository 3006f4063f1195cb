package io.berth.cluster;

import io.berth.schemas.protocol.ApplyPoolDecoder;
import io.berth.schemas.protocol.ChangeFunctionDecoder;
import io.berth.schemas.protocol.ChangeKeysDecoder;
import io.berth.schemas.protocol.ChangeServerDecoder;
import io.berth.schemas.protocol.CreateFunctionDecoder;
import io.berth.schemas.protocol.DeleteFunctionDecoder;
import io.berth.schemas.protocol.DeployFunctionDecoder;
import io.berth.schemas.protocol.DrainWorkerDecoder;
import io.berth.schemas.protocol.EvacuateZoneDecoder;
import io.berth.schemas.protocol.ForgetWorkerDecoder;
import io.berth.schemas.protocol.InitialiseCellDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.RaiseCellEpochDecoder;
import io.berth.schemas.protocol.RestoreZoneDecoder;
import io.berth.schemas.protocol.SetBookingsDecoder;
import io.berth.schemas.protocol.SetFeatureLevelDecoder;
import io.berth.schemas.protocol.SetIsolationDecoder;
import io.berth.schemas.protocol.SetLeaseDecoder;
import io.berth.schemas.protocol.SetMaxPayloadDecoder;
import io.berth.schemas.protocol.SetOutageDecoder;
import io.berth.schemas.protocol.SetPerSandboxDecoder;
import io.berth.schemas.protocol.SetPolicyDecoder;
import io.berth.schemas.protocol.SetStoragePolicyDecoder;
import io.berth.schemas.protocol.SetTenantDecoder;
import io.berth.schemas.protocol.SetTenantDocumentDecoder;
import io.berth.schemas.protocol.UndrainWorkerDecoder;
import org.agrona.DirectBuffer;

/** Distinguishes configuration changes from call traffic, worker traffic and queries. */
public final class Changes {
    private Changes() {}

    static boolean isChange(final DirectBuffer buffer, final int offset, final int length) {
        return length >= MessageHeaderDecoder.ENCODED_LENGTH
                && isChange(
                        buffer.getShort(
                                offset + MessageHeaderDecoder.templateIdEncodingOffset(),
                                MessageHeaderDecoder.BYTE_ORDER));
    }

    /** Whether the message changes functions, versions, keys, limits, policy or the fleet. */
    public static boolean isChange(final int templateId) {
        return switch (templateId) {
            case InitialiseCellDecoder.TEMPLATE_ID,
                    CreateFunctionDecoder.TEMPLATE_ID,
                    DeleteFunctionDecoder.TEMPLATE_ID,
                    ChangeFunctionDecoder.TEMPLATE_ID,
                    DeployFunctionDecoder.TEMPLATE_ID,
                    SetTenantDecoder.TEMPLATE_ID,
                    SetTenantDocumentDecoder.TEMPLATE_ID,
                    SetPolicyDecoder.TEMPLATE_ID,
                    SetBookingsDecoder.TEMPLATE_ID,
                    SetPerSandboxDecoder.TEMPLATE_ID,
                    SetLeaseDecoder.TEMPLATE_ID,
                    SetOutageDecoder.TEMPLATE_ID,
                    SetIsolationDecoder.TEMPLATE_ID,
                    ChangeServerDecoder.TEMPLATE_ID,
                    ApplyPoolDecoder.TEMPLATE_ID,
                    SetMaxPayloadDecoder.TEMPLATE_ID,
                    SetStoragePolicyDecoder.TEMPLATE_ID,
                    SetFeatureLevelDecoder.TEMPLATE_ID,
                    ChangeKeysDecoder.TEMPLATE_ID,
                    RaiseCellEpochDecoder.TEMPLATE_ID,
                    DrainWorkerDecoder.TEMPLATE_ID,
                    UndrainWorkerDecoder.TEMPLATE_ID,
                    ForgetWorkerDecoder.TEMPLATE_ID,
                    EvacuateZoneDecoder.TEMPLATE_ID,
                    RestoreZoneDecoder.TEMPLATE_ID ->
                    true;
            default -> false;
        };
    }
}
