package io.floe.storage.remote;

import io.floe.storage.BatchRun;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SparseIndex;
import java.nio.ByteBuffer;

/// The footer of a [SegmentObject], which locates and verifies its blocks.
///
/// Thread-safety: immutable.
final class ObjectFooter {
  final SegmentObject object;
  private final SegmentFooter footer;
  private final SparseIndex index;

  private ObjectFooter(SegmentObject object, SegmentFooter footer) {
    this.object = object;
    this.footer = footer;
    this.index = footer.index();
  }

  /// @throws StoreException DAMAGED unless the bytes are the footer of this object
  static ObjectFooter decode(SegmentObject object, byte[] bytes) throws StoreException {
    String name = "the footer of object " + object.key();
    SegmentFooter footer = SegmentFooter.decode(bytes, name);
    // The digest covers the segment's id, and the offset and size of each batch.
    if (footer.digest() != object.digest()) {
      throw new StoreException(
          StoreException.Category.DAMAGED, name + " is that of another segment");
    }
    return new ObjectFooter(object, footer);
  }

  byte[] producerState() {
    return footer.producerState().clone();
  }

  int blocks() {
    return index.size();
  }

  Block block(int number) {
    SparseIndex.Entry entry = index.get(number);
    SparseIndex.Entry next = entryAfter(number);
    return new Block(
        entry.offset(),
        next.offset(),
        entry.position(),
        Math.toIntExact(next.position() - entry.position()),
        entry.digest(),
        next.digest());
  }

  private SparseIndex.Entry entryAfter(int number) {
    return number + 1 < index.size()
        ? index.get(number + 1)
        : new SparseIndex.Entry(
            footer.endOffset(), footer.sizeBytes(), footer.digest(), footer.maxTimestamp());
  }

  /// The last block that begins at or before an offset, or -1.
  int blockOf(long offset) {
    return index.numberByOffset(offset);
  }

  /// The largest timestamp in the blocks up to and including this one, which may be -1.
  long maxTimestampThrough(int number) {
    return entryAfter(number).maxTimestampBefore();
  }

  /// Returns the offset after the block's last batch.
  long verify(Block block, ByteBuffer bytes) throws StoreException {
    SegmentSpec spec = footer.spec();
    BatchRun run =
        BatchRun.verify(
            bytes, block.baseOffset(), spec.epoch(), spec.isRewritten(), block.digestBefore());
    if (!run.isValid() || run.digest() != block.digest()) {
      throw damaged(block.baseOffset(), block.limitOffset(), "differ from what was uploaded");
    }
    return run.endOffset();
  }

  /// For offsets that no block has.
  StoreException lost(long fromOffset, long toOffset) {
    return damaged(fromOffset, toOffset, "were damaged on every replica before the upload");
  }

  private StoreException damaged(long fromOffset, long toOffset, String what) {
    return new StoreException(
            StoreException.Category.DAMAGED,
            "offsets [" + fromOffset + ", " + toOffset + ") of object " + object.key() + " " + what)
        .readableFrom(toOffset);
  }
}
