package io.berth.image;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Pulls images for tenants, from the registries that the operator allows. Blocking and thread-safe.
 */
public final class Registries {
    private final RegistrySettings settings;
    private final RegistryHttp http;

    public Registries(final RegistrySettings settings) {
        this(settings, RegistryHttp.PATIENCE);
    }

    Registries(final RegistrySettings settings, final Duration patience) {
        this.settings = settings;
        http = new RegistryHttp(settings.authorities(), RegistrySettings.CA, patience);
    }

    /**
     * @param architecture Lambda's name of the required architecture, or empty for any.
     * @throws BadCode if the image is not allowed, cannot be read, or cannot run as a function.
     */
    public ResolvedImage resolve(
            final String tenant, final ImageReference image, final String architecture) {
        try {
            final Optional<RegistrySettings.Rule> rule = settings.ruleFor(tenant, image);
            if (rule.isEmpty()) {
                throw new IOException(
                        "%s is not allowed for the tenant %s: ask the operator to add it to %s, or deploy the image with the berth command"
                                .formatted(image.name(), tenant, RegistrySettings.REGISTRIES));
            }
            final RegistrySession.Access access =
                    new RegistrySession.Access(
                            settings::allows,
                            Stream.ofNullable(settings.logins()).toList(),
                            System.getenv(),
                            "the operator's login in " + RegistrySettings.LOGINS);
            return new RemoteRepository(
                            new RegistrySession(http, image, rule.get().isPlain(), access))
                    .resolve(image, architecture);
        } catch (final IOException failure) {
            throw ImageDocuments.refusal(image.text(), failure);
        }
    }
}
