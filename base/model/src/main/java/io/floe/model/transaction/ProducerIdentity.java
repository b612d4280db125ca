package io.floe.model.transaction;

/// A producer id and its epoch. A higher epoch fences all lower ones.
public record ProducerIdentity(long id, short epoch) {}
