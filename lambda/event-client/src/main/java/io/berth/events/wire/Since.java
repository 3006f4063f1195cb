package io.berth.events.wire;

import com.fasterxml.jackson.annotation.JacksonAnnotationsInside;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks a component that was added to a released record. Data without it reads as zero, false or
 * empty, so the component must be a primitive, a text, a list or a map. The event store omits it
 * from its log and rows below the given feature level.
 */
@Retention(RetentionPolicy.RUNTIME)
@JacksonAnnotationsInside
@JsonSetter(nulls = Nulls.AS_EMPTY)
public @interface Since {
    /** Returns the first feature level that stores the component. */
    int value();
}
