package io.floe.storage.compaction;

import io.floe.model.batch.Compression;
import io.floe.model.compaction.CleaningRule;
import java.nio.file.Path;
import java.util.function.ToIntFunction;

/// The settings of one compaction pass.
///
/// @param scratchDirectory created when the first scratch file is needed
/// @param scratchBytesMax the most disk space that scratch files may take at once
/// @param batchBytesMax the topic's `max.message.bytes`
/// @param levels the topic's compression level for each codec
public record CleanerSettings(
    Path scratchDirectory,
    long scratchBytesMax,
    CleaningRule rule,
    int batchBytesMax,
    ToIntFunction<Compression> levels) {}
