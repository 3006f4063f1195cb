package io.berth.front.http;

import io.netty.handler.codec.DateFormatter;
import java.util.Date;

/** The value of the Date header, cached for one second. Thread-safe. */
record HttpDate(long second, String text) {
    private static volatile HttpDate last = new HttpDate(-1, "");

    static String now() {
        final long nowMs = System.currentTimeMillis();
        HttpDate date = last;
        if (date.second != nowMs / 1_000) {
            date = new HttpDate(nowMs / 1_000, DateFormatter.format(new Date(nowMs)));
            last = date;
        }
        return date.text;
    }
}
