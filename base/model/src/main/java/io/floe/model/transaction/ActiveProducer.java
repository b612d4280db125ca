package io.floe.model.transaction;

/// A producer as a partition remembers it.
///
/// @param lastSequence -1 if its epoch has no batch
/// @param coordinatorEpoch of its last marker, or -1
/// @param transactionFirstOffset where its open transaction begins, or -1
public record ActiveProducer(
    ProducerIdentity producer,
    int lastSequence,
    long lastTimestamp,
    int coordinatorEpoch,
    long transactionFirstOffset) {}
