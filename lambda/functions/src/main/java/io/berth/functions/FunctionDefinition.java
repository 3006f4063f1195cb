package io.berth.functions;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.Arn;
import io.berth.catalog.Catalog;
import io.berth.catalog.FunctionFiles;
import io.berth.catalog.StoredSecret;
import io.berth.client.FunctionSettings;
import io.berth.code.BadCode;
import io.berth.errors.UserError;
import io.berth.manifest.FunctionRuntime;
import io.berth.manifest.FunctionSetting;
import io.berth.manifest.Manifest;
import io.berth.manifest.SandboxOptions;
import io.berth.manifest.SecretReference;
import io.berth.packaging.Archive;
import io.berth.packaging.ImageConfig;
import io.berth.packaging.RuntimeChoice;
import io.berth.packaging.StoredImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** What a function is to be. Each way in fills it from its own input and with its own defaults. */
public final class FunctionDefinition {
    public final DeclaredOptions options;

    /** Each {@link FunctionSetting}, and the fields of Lambda's API that are only shown. */
    public final ObjectNode fields;

    /**
     * The manifest that is being changed. It is null for new code, and for a function without a
     * process.
     */
    public final Manifest former;

    public FunctionSettings settings;
    public FunctionRuntime runtime;
    public String handler = "";
    public String region = Arn.DEFAULT_REGION;
    public Map<String, String> environment = Map.of();

    /** Whether {@link #store} refuses a version or architecture that no worker has. */
    public boolean checksRuntime = true;

    /**
     * Variables that are stored as plain text. They stay so until they change, whatever they look
     * like.
     */
    private final Map<String, String> literals = new HashMap<>();

    private String archive;
    private long archiveBytes;
    private Archive upload;
    private StoredImage image;
    private ImageOrigin origin;

    public FunctionDefinition(final FunctionSettings settings, final Manifest former) {
        this.settings = settings;
        this.former = former;
        options = new DeclaredOptions(settings.name(), former);
        fields = FunctionSetting.fieldsOf(former);
        if (former != null) {
            runtime = former.runtime();
            handler = former.handler();
            region = former.region();
            environment = former.environment();
            useStored(former.archive(), former.archiveBytes());
            keepLiteralsOf(former);
        }
    }

    /**
     * Keeps the unchanged plain variables of a stored manifest from becoming references to secrets.
     */
    public void keepLiteralsOf(final Manifest stored) {
        literals.putAll(stored.environment());
        literals.keySet().removeAll(stored.secretVariables().keySet());
    }

    public void setSecret(final String variable, final SecretReference secret) {
        environment = new HashMap<>(environment);
        environment.put(variable, secret.toString());
        literals.remove(variable);
    }

    private boolean hasSecret(final String variable) {
        final String value = environment.get(variable);
        return !value.equals(literals.get(variable)) && !SecretReference.allIn(value).isEmpty();
    }

    /** Uses a zip that the nodes already have. */
    public void useStored(final String digest, final long bytes) {
        archive = digest;
        archiveBytes = bytes;
    }

    /** Uses a local zip, which must exist until {@link #store} has returned. */
    public void upload(final Archive code) {
        upload = code;
        useStored(code.digest(), code.bytes());
    }

    /**
     * Uses an image whose layers the nodes already have. The function takes its architecture.
     *
     * @param uri the reference as the user gave it, or the name of an archive.
     */
    public void useImage(final StoredImage stored, final String uri) {
        image = stored;
        origin = new ImageOrigin(uri, stored.digest());
        runtime = FunctionRuntime.IMAGE;
        useStored(stored.archive(), stored.bytes());
        options.set(draft -> draft.architecture = stored.architecture());
    }

    /**
     * Names an image whose layers have not been stored. A function that is deployed like this
     * cannot be called.
     */
    public void expectImage(final ImageOrigin expected, final String architecture) {
        useImage(
                new StoredImage(
                        expected.digest(), architecture, ImageConfig.NONE, List.of(), List.of()),
                expected.uri());
    }

    /** Replaces all overrides of the image's own settings. */
    public void setImageConfig(final ImageConfig config) {
        if (config.equals(ImageConfig.NONE)) {
            fields.remove(ImageConfig.FIELD);
        } else {
            fields.set(ImageConfig.FIELD, config.toJson());
        }
    }

    private void checkPackageType() {
        final boolean isImage = runtime == FunctionRuntime.IMAGE;
        final SandboxOptions declared = options.declared();
        if (former != null && former.isImage() != isImage || isImage && upload != null) {
            throw new BadCode(
                    "a function cannot change between a zip and an image: create another function");
        }
        if (!isImage) {
            if (fields.has(ImageConfig.FIELD)) {
                throw new BadCode(
                        "only an image function has an entry point, a command or a working directory");
            }
        } else if (!handler.isEmpty()
                || !declared.runtimeName().isEmpty()
                || !declared.layers().isEmpty()) {
            throw new BadCode(
                    "an image function has no runtime, handler or layers: put them into the image");
        } else if (image == null
                && former != null
                && !declared.architecture().equals(former.options().architecture())) {
            throw new BadCode(
                    "the function's image is for %s: deploy another image to change the architecture"
                            .formatted(former.options().architecture()));
        }
    }

    /** Throws {@code BadCode} if a setting is invalid. */
    public Manifest manifest() {
        checkPackageType();
        final Map<String, String> attributes =
                new HashMap<>(former == null ? Map.of() : former.attributes());
        if (!fields.equals(FunctionSetting.fieldsOf(former))) {
            attributes.compute(
                    FunctionSetting.ATTRIBUTE,
                    (key, was) -> fields.isEmpty() ? null : fields.toString());
        }
        attributes.compute(
                Manifest.REGION, (key, was) -> region.equals(Arn.DEFAULT_REGION) ? null : region);
        if (origin != null) {
            origin.addTo(attributes);
        }
        final List<String> secrets =
                environment.keySet().stream().filter(this::hasSecret).sorted().toList();
        attributes.compute(
                Manifest.SECRETS,
                (key, was) -> secrets.isEmpty() ? null : String.join(",", secrets));
        return options.applyTo(
                new Manifest(
                        settings.tenant(),
                        runtime,
                        archive,
                        archiveBytes,
                        handler,
                        environment,
                        attributes));
    }

    /**
     * Stores the code and the manifest on the nodes, and returns the settings to deploy at once.
     */
    public FunctionSettings store(final Catalog catalog, final Consumer<String> warnings) {

        final Manifest manifest = FunctionFiles.access(this::manifest);
        requireNewSecrets(catalog, manifest);
        if (image != null) {
            LambdaCatalog.of(catalog).images.store(settings.tenant(), image);
        }
        catalog.files.keep(manifest.tenant(), manifest.toBytes());
        final RuntimeChoice choice =
                FunctionFiles.access(
                        () -> WorkerLabels.choose(catalog.nodes, settings, manifest, warnings));
        if (checksRuntime && !choice.isMet()) {
            WorkerLabels.requireRuntime(catalog.nodes, manifest);
        }
        choice.warnings().forEach(warnings);
        return FunctionFiles.access(
                () -> Deployment.store(catalog.code, settings, manifest, upload, choice));
    }

    /** A mistyped name would stop a function that works. */
    private void requireNewSecrets(final Catalog catalog, final Manifest manifest) {
        final Set<String> names = SecretReference.namesIn(manifest.secretVariables().values());
        if (former != null) {
            names.removeAll(SecretReference.namesIn(former.secretVariables().values()));
        }
        final List<String> missing = new SecretCatalog(catalog, manifest.tenant()).missing(names);
        if (!missing.isEmpty()) {
            throw new UserError(StoredSecret.missing(manifest.tenant(), missing.get(0)));
        }
    }
}
