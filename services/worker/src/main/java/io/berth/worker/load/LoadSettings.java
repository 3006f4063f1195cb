package io.berth.worker.load;

import io.berth.config.ProcessProperties;
import java.math.BigDecimal;

/**
 * Settings that override CPU measurements.
 *
 * @param millicores the worker's CPU capacity, or 0 to derive it from affinity and cgroup quota.
 * @param speed the speed of a core, or 0 to measure it.
 */
public record LoadSettings(int millicores, int speed) {
    /** The settings without overrides. */
    public static final LoadSettings MEASURED = new LoadSettings(0, 0);

    private static final String CORES = "berth.worker.cores";
    private static final int MIN_MILLICORES = 10;
    private static final int MAX_MILLICORES = 4_096_000;

    public static LoadSettings read(final ProcessProperties properties) {
        return new LoadSettings(
                millicores(properties.text(CORES)),
                properties.number("berth.worker.speed", 0, 1, CoreSpeed.MAX));
    }

    private static int millicores(final String text) {
        if (text == null) {
            return 0;
        }
        final int millicores =
                text.matches("\\d{1,4}(\\.\\d+)?")
                        ? new BigDecimal(text).movePointRight(3).intValue()
                        : 0;
        if (millicores < MIN_MILLICORES || millicores > MAX_MILLICORES) {
            throw ProcessProperties.bad(
                    CORES, text, "a number from 0.01 to 4096, such as 4 or 1.5");
        }
        return millicores;
    }
}
