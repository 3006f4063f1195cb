package io.berth.placement.view;

import java.util.Map;

/**
 * How workers know some versions of a function.
 *
 * @param name without a qualifier.
 * @param byVersion ids by the number of the published version; 0 is the function itself.
 */
public record FunctionIds(String name, Map<Integer, Long> byVersion) {}
