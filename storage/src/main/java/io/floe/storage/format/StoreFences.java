package io.floe.storage.format;

import io.floe.model.SegmentId;
import io.floe.storage.Fence;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;

/// Which segments a store has promised to keep fenced (`fences-0`, `fences-1`).
///
/// ```
///   count 4 { spec 41 | attempt 8 | length 4 | producer table at base }…
/// ```
///
/// An entry has the whole spec, so that a segment that was fenced before it had a byte needs no
/// file of its own: a thousand fences are one write. The file exists twice, written one after the
/// other: a copy that cannot be read is one fault, and the other one then holds at least every
/// fence that was reported.
public record StoreFences(SortedMap<SegmentId, Entry> bySegment) {

  /// One segment's fence.
  ///
  /// @param attempt as in [Fence]
  /// @param producerState at base, of a segment that has no descriptor; else empty
  public record Entry(
      SegmentSpec spec,
      long attempt,
      @SuppressWarnings("ArrayRecordComponent") byte[] producerState) {
    private static final int FIXED_BYTES = SegmentDescriptor.SPEC_BYTES + 12;

    public Fence fence() {
      return new Fence(spec.id(), attempt);
    }
  }

  public static byte[] encode(Collection<Entry> entries) {
    int sizeBytes = 4;
    for (Entry entry : entries) {
      sizeBytes += Entry.FIXED_BYTES + entry.producerState.length;
    }
    ByteBuffer payload = ByteBuffer.allocate(sizeBytes);
    payload.putInt(entries.size());
    for (Entry entry : entries) {
      SegmentDescriptor.putSpec(payload, entry.spec);
      payload.putLong(entry.attempt);
      payload.putInt(entry.producerState.length).put(entry.producerState);
    }
    return ChecksummedFile.encode(ChecksummedFile.Kind.FENCES, payload.array());
  }

  public static StoreFences decode(byte[] file, Object name) throws StoreException {
    ByteBuffer payload = ChecksummedFile.decode(ChecksummedFile.Kind.FENCES, file, name);
    SortedMap<SegmentId, Entry> bySegment = new TreeMap<>();
    int count = payload.getInt();
    for (int i = 0; i < count; i++) {
      SegmentSpec spec = SegmentDescriptor.spec(payload);
      long attempt = payload.getLong();
      byte[] table = new byte[payload.getInt()];
      payload.get(table);
      bySegment.put(spec.id(), new Entry(spec, attempt, table));
    }
    return new StoreFences(bySegment);
  }
}
