package io.floe.storage.write;

import io.floe.storage.StoreException;
import io.floe.storage.io.StorageFile;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;

/// A write of whole blocks on which acknowledgements depend.
record FileWrite(StorageFile file, long position, MemorySegment source) {
  /// Fails the store unless the result says that everything was written.
  void check(int result, Consumer<StoreException> failStore) {
    if (result != source.byteSize()) {
      failStore.accept(StoreThread.fatal("write", file, position, result));
    }
  }
}
