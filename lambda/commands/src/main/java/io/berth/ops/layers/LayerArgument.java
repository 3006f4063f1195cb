package io.berth.ops.layers;

import io.berth.code.BadCode;
import io.berth.errors.UserError;
import io.berth.packaging.LayerName;
import io.berth.wire.NameText;

/** A layer as a command names it: {@code [TENANT/]NAME[:VERSION]}, or an ARN. */
record LayerArgument(String tenant, LayerName layer) {
    static final String TENANT_HELP = "Tenant that owns the layer (default: default).";

    /**
     * @param option the value of {@code --tenant}, or null.
     */
    static LayerArgument parse(final String text, final String option) {
        final int slash = text.lastIndexOf('/');
        final String prefix = slash < 0 ? null : text.substring(0, slash).strip();
        if (prefix != null && option != null && !prefix.equals(option)) {
            throw new UserError(
                    "the layer's name and --tenant give different tenants: use only one");
        }
        final String tenant = prefix != null ? prefix : option != null ? option : "default";
        if (!NameText.isPossible(tenant) || prefix != null && prefix.matches("\\.{1,2}|.*/.*")) {
            throw new UserError("a layer is NAME or TENANT/NAME; give its files with --code");
        }
        try {
            return new LayerArgument(tenant, LayerName.parse(text.substring(slash + 1)));
        } catch (final BadCode ex) {
            throw new UserError(ex.getMessage(), ex);
        }
    }

    /** Returns {@code TENANT/NAME}, with the version if one was given. */
    String title() {
        return tenant + '/' + new LayerName(null, layer.name(), layer.version());
    }
}
