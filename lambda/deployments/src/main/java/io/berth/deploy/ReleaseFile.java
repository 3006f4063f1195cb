package io.berth.deploy;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.aws.Arn;
import io.berth.code.StoredDocument;
import io.berth.errors.UserError;
import io.berth.packaging.ImageConfig;
import io.berth.routes.Site;
import io.berth.routes.SiteJson;
import io.berth.routes.migration.StoredSites;
import io.berth.templates.FunctionSpec;
import io.berth.templates.LayerSpec;
import io.berth.templates.MappingSpec;
import io.berth.templates.QueueSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** The stored form of a release: JSON, compressed so that thousands of routes fit in one file. */
public final class ReleaseFile {
    public static final ObjectMapper JSON =
            new ObjectMapper()
                    .setVisibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                    .addMixIn(FunctionSpec.class, StoredFunctionSpec.class)
                    .addMixIn(FunctionSpec.Alias.class, StoredAlias.class)
                    .addMixIn(LayerSpec.class, StoredLayerSpec.class)
                    .addMixIn(MappingSpec.class, WithoutFiles.class)
                    .addMixIn(QueueSpec.class, WithoutFiles.class)
                    .registerModule(
                            new SimpleModule()
                                    .addSerializer(Site.class, new SiteWriter())
                                    .addDeserializer(Site.class, new SiteReader()));

    private static final int MAX_JSON_BYTES = 16 << 20;

    private ReleaseFile() {}

    /** Leaves out what refers to the machine that deploys. */
    @JsonIgnoreProperties({"position", "code"})
    private interface WithoutFiles {}

    @JsonIgnoreProperties({"position", "code"})
    private interface StoredFunctionSpec {
        @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = DefaultRegion.class)
        String region();

        @JsonInclude(JsonInclude.Include.NON_NULL)
        ImageConfig imageConfig();

        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean isolatesTenantIds();

        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean isRetained();

        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean retainsVersions();
    }

    @JsonIgnoreProperties({"position", "code"})
    private interface StoredLayerSpec {
        @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean isRetained();
    }

    /** A shift says how to get to a release, and a rollback goes there at once. */
    @JsonIgnoreProperties("shift")
    private interface StoredAlias {
        @JsonInclude(JsonInclude.Include.NON_NULL)
        String version();
    }

    /** Jackson omits the values that equal this, so that stored releases keep their form. */
    private static final class DefaultRegion {
        @Override
        public boolean equals(final Object region) {
            return Arn.DEFAULT_REGION.equals(region);
        }

        @Override
        public int hashCode() {
            return Arn.DEFAULT_REGION.hashCode();
        }
    }

    private static final class SiteWriter extends JsonSerializer<Site> {
        @Override
        public void serialize(
                final Site site, final JsonGenerator json, final SerializerProvider unused)
                throws IOException {
            json.writeTree(SiteJson.of(site));
        }
    }

    private static final class SiteReader extends JsonDeserializer<Site> {
        @Override
        public Site deserialize(final JsonParser json, final DeserializationContext context)
                throws IOException {
            return StoredSites.read(context.readValue(json, ObjectNode.class));
        }
    }

    /** Returns whether both would be stored alike. */
    public static boolean isSame(final Release one, final Release other) throws IOException {
        return Arrays.equals(JSON.writeValueAsBytes(one), JSON.writeValueAsBytes(other));
    }

    public static byte[] bytesOf(final Release release) throws IOException {
        final byte[] json = JSON.writeValueAsBytes(release);
        final ByteArrayOutputStream file = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(file)) {
            out.write(json);
        }
        if (json.length > MAX_JSON_BYTES || file.size() > StoredDocument.MAX_BYTES) {
            throw new UserError(
                    "the settings of an application may take %s MiB, and %s KiB when compressed: split it into several"
                            .formatted(MAX_JSON_BYTES >> 20, StoredDocument.MAX_BYTES >> 10));
        }
        return file.toByteArray();
    }

    /** Returns nothing if the file is not a release, since an owner can store any bytes. */
    public static Optional<Release> parse(final byte[] file) {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(file))) {
            return Optional.ofNullable(
                    JSON.readValue(in.readNBytes(MAX_JSON_BYTES), Release.class));
        } catch (final IOException ex) {
            return Optional.empty();
        }
    }
}
