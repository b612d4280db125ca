package io.floe.http.v1.records;

import io.floe.model.batch.RecordHeader;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record that a client wants to produce.
///
/// @param partition null to choose one by the key
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record NewRecord(
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<RecordHeader> headers,
    long timestamp,
    @Nullable Integer partition) {}
