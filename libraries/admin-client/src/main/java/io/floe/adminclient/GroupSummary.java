package io.floe.adminclient;

/// A consumer group in a list.
///
/// @param type `classic`, `consumer`, `streams` or `share`
/// @param state in Kafka's words: `Stable`, `Empty`, `PreparingRebalance`, …
public record GroupSummary(String group, String type, String state) {}
