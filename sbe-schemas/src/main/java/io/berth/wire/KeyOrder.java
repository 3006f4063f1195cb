package io.berth.wire;

import io.berth.schemas.protocol.ChangeKeysDecoder;
import io.berth.schemas.protocol.ChangeKeysEncoder;
import io.berth.schemas.protocol.KeyChange;
import io.berth.schemas.protocol.KeyRole;
import io.berth.schemas.protocol.KeyState;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/** An operator's change to an {@link AccessList}: the fields of a ChangeKeys message. */
public record KeyOrder(KeyChange change, KeyRole role, String name, String key, String tenants) {
    /** See {@link AccessList#add}. */
    public static KeyOrder add(final Grant grant) {
        return new KeyOrder(
                KeyChange.ADD,
                grant.role(),
                grant.name(),
                grant.key().toString(),
                grant.tenantLines());
    }

    /** See {@link AccessList#rotate}. */
    public static KeyOrder rotate(final String name, final PublicKey key) {
        Grant.checkName(name);
        return new KeyOrder(KeyChange.ROTATE, KeyRole.NULL_VAL, name, key.toString(), "");
    }

    /** See {@link AccessList#withdraw}. */
    public static KeyOrder withdraw(final String name, final boolean replacedOnly) {
        Grant.checkName(name);
        return new KeyOrder(
                replacedOnly ? KeyChange.WITHDRAW_REPLACED : KeyChange.WITHDRAW,
                KeyRole.NULL_VAL,
                name,
                "",
                "");
    }

    /** See {@link AccessList#require}. */
    public static KeyOrder require(final boolean required) {
        return new KeyOrder(
                required ? KeyChange.REQUIRE : KeyChange.UNDO_REQUIRE,
                KeyRole.NULL_VAL,
                "",
                "",
                "");
    }

    /** Decodes a message whose structure has been checked. */
    public static KeyOrder read(final ChangeKeysDecoder message) {
        return new KeyOrder(
                message.change(), message.role(), message.name(), message.key(), message.tenants());
    }

    /** Encodes the message at the start of the buffer, and returns its length with the header. */
    public int write(final MutableDirectBuffer buffer) {
        return new ChangeKeysEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .correlationId(0)
                .change(change)
                .role(role)
                .name(name)
                .key(key)
                .tenants(tenants)
                .limit();
    }

    /**
     * @throws IllegalArgumentException with a one-line reason if the change is rejected.
     */
    public AccessList applyTo(final AccessList list) {
        return switch (change) {
            case ADD -> list.add(Grant.read(role, KeyState.CURRENT, name, key, tenants));
            case ROTATE -> list.rotate(name, PublicKey.parse(key));
            case WITHDRAW -> list.withdraw(name, false);
            case WITHDRAW_REPLACED -> list.withdraw(name, true);
            case REQUIRE -> list.require(true);
            case UNDO_REQUIRE -> list.require(false);
            default -> throw new IllegalArgumentException("this version knows no such change");
        };
    }
}
