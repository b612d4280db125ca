package io.floe.api.group;

import org.jspecify.annotations.Nullable;

/// One config of a group.
///
/// @param value the one in force
/// @param defaultValue the one that applies if the group sets none
/// @param isSet whether the value is the group's own
/// @param type Kafka's name in lower case, such as `int`
public record GroupSetting(
    String name,
    @Nullable String value,
    @Nullable String defaultValue,
    boolean isSet,
    String type,
    String description) {}
