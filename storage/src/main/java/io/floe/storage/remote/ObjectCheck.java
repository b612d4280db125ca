package io.floe.storage.remote;

import io.floe.storage.StoreException;
import io.floe.storage.objects.ObjectStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Checks an object in the store itself, without the cache.
///
/// Thread-safety: any thread that may block. Errors: as [ObjectReads].
public final class ObjectCheck {
  private static final int REQUEST_BYTES = 8 << 20;

  private ObjectCheck() {}

  /// Reads and verifies the footer, and if `isDeep` also every block.
  public static void run(ObjectStore store, SegmentObject object, boolean isDeep)
      throws StoreException {
    byte[] bytes = new byte[object.footerBytes()];
    ObjectLoader.get(store, object, object.dataBytes(), List.of(ByteBuffer.wrap(bytes)));
    ObjectFooter footer = ObjectFooter.decode(object, bytes);
    int next = 0;
    while (isDeep && next < footer.blocks()) {
      int first = next;
      List<ByteBuffer> blocks = new ArrayList<>();
      for (int size = 0; size < REQUEST_BYTES && next < footer.blocks(); next++) {
        blocks.add(ByteBuffer.allocate(footer.block(next).sizeBytes()));
        size += blocks.getLast().capacity();
      }
      ObjectLoader.get(store, object, footer.block(first).position(), blocks);
      for (int number = first; number < next; number++) {
        footer.verify(footer.block(number), blocks.get(number - first));
      }
    }
  }
}
