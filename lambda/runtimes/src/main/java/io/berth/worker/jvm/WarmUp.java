package io.berth.worker.jvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.amazonaws.services.lambda.runtime.Context;
import com.amazonaws.services.lambda.runtime.RequestHandler;
import com.amazonaws.services.lambda.runtime.api.client.AWSLambda;
import com.amazonaws.services.lambda.runtime.api.client.EventHandlerLoader;
import com.amazonaws.services.lambda.runtime.api.client.HandlerInfo;
import com.amazonaws.services.lambda.runtime.api.client.runtimeapi.JniHelper;
import com.amazonaws.services.lambda.runtime.api.client.runtimeapi.dto.InvocationRequest;
import com.amazonaws.services.lambda.runtime.api.client.util.UnsafeUtil;
import com.amazonaws.services.lambda.runtime.serialization.PojoSerializer;
import com.amazonaws.services.lambda.runtime.serialization.factories.JacksonFactory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Type;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TimeZone;

/** Uses the parts of Lambda's client that every first call needs, so that their classes load. */
public final class WarmUp {
    private static final String OBJECT =
            "{\"text\":\"a\",\"number\":1,\"list\":[\"a\"],\"map\":{\"a\":1.5,\"b\":true}}";

    private static final String PROPERTY = "jdk.tls.disabledAlgorithms";

    private WarmUp() {}

    /** An event, and a handler that returns it. */
    public static final class Sample implements RequestHandler<Sample, Sample> {
        public int number;
        public List<String> list;
        public Map<String, Object> map;
        private String text;

        public String getText() {
            return text;
        }

        public void setText(final String text) {
            this.text = text;
        }

        @Override
        public Sample handleRequest(final Sample event, final Context context) {
            return event;
        }
    }

    /** Leaves out what reads the environment, or a setting that a function could still change. */
    static void withoutEnvironment() throws ReflectiveOperationException {
        JniHelper.load();
        // The client sets such properties, which loads Java's logging. This changes nothing.
        Security.setProperty(PROPERTY, Objects.toString(Security.getProperty(PROPERTY), ""));
        Class.forName(EventHandlerLoader.class.getName());
        Class.forName(UnsafeUtil.class.getName());
        convert(String.class, "\"a\"");
        convert(Object.class, OBJECT);
        convert(Map.class, OBJECT);
        convert(Sample.class, OBJECT);
        convert(Sample.class.getField("map").getGenericType(), OBJECT);
        // Jackson has fixed the default time zone, which a function may choose by this property.
        TimeZone.setDefault(null);
        System.clearProperty("user.timezone");
    }

    /** Also makes a call. No function can run in this process afterwards. */
    static void completely() throws Exception {
        withoutEnvironment();
        Class.forName(AWSLambda.class.getName());
        final InvocationRequest request = new InvocationRequest();
        request.setContent(OBJECT.getBytes(UTF_8));
        EventHandlerLoader.loadEventHandler(new HandlerInfo(Sample.class, null)).call(request);
        if (Runtime.version().feature() >= CLibrary.RELEASE) {
            new SpareMain();
        }
    }

    private static void convert(final Type type, final String json) {
        final PojoSerializer<Object> serializer = JacksonFactory.getInstance().getSerializer(type);
        serializer.toJson(
                serializer.fromJson(new ByteArrayInputStream(json.getBytes(UTF_8))),
                new ByteArrayOutputStream());
    }
}
