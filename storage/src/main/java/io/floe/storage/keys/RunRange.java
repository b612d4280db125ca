package io.floe.storage.keys;

/// The part of a log that a run indexes.
///
/// @param fingerprint from [IndexScope]
/// @param last the last batch that the index had seen
record RunRange(long from, long to, long fingerprint, RunIndex.LastBatch last) {
  String fileName() {
    return from + "-" + to + RunFile.SUFFIX;
  }
}
