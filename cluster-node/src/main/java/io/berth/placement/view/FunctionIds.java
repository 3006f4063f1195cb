package io.berth.placement.view;

import java.util.Map;

/**
 * The IDs by which workers know a function's versions.
 *
 * @param name the function's name without a qualifier.
 * @param byVersion IDs by version number; 0 is the unpublished function.
 */
public record FunctionIds(String name, Map<Integer, Long> byVersion) {}
