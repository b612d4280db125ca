package io.floe.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.JournalFormat;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDirectories;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.TestLog;
import io.floe.storage.io.StorageIo;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.ForwardingIo;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A store on named disks whose free space the test sets. The disk `a` has the first directory.
final class TestDisks {
  static final long GIB = 1L << 30;
  static final long END = 103;
  static final byte[] TABLE_AT_END = {7, 8};

  final Map<String, Long> usableBytes = new ConcurrentHashMap<>();
  @Nullable Path journals;
  long moveBytesPerSecond = Long.MAX_VALUE;
  BiFunction<String, StorageIo, StorageIo> wrapper = (_, io) -> io;
  private final Path root;

  TestDisks(Path root) {
    this.root = root;
  }

  Path path(String disk) {
    return root.resolve(disk);
  }

  StoreSettings settings(String disk) {
    return new StoreSettings(
        path(disk), StoreSettings.Io.FILE_CHANNEL, 4 << 20, 4 << 20, 4 << 20, 64, 4096, 1 << 20, 0);
  }

  /// Opens the store of a cluster at the newest feature level.
  SegmentStore open(String... listed) throws StoreException {
    SegmentStore store = openBeforeUpgrade(listed);
    store.raiseJournalFormat(JournalFormat.WRITE_AHEAD).toCompletableFuture().join();
    return store;
  }

  SegmentStore openBeforeUpgrade(String... listed) throws StoreException {
    return MultiDirectoryOpener.open(
        settings("a"),
        new StoreDirectories(
            Arrays.stream(listed).map(this::path).toList(), moveBytesPerSecond, journals),
        (settings, _) -> io(settings.directory().getFileName().toString()));
  }

  private StorageIo io(String disk) {
    return new ForwardingIo(wrapper.apply(disk, FileChannelIo.create(32))) {
      @Override
      public long usableBytes(Path directory) {
        return usableBytes.getOrDefault(disk, GIB);
      }
    };
  }

  List<SegmentId> on(SegmentStore store, String disk) {
    return store.disks().stream()
        .filter(each -> each.store().directory().equals(path(disk)))
        .flatMap(each -> each.store().segments().stream())
        .toList();
  }

  private static ByteBuffer[] batches(long id) {
    return new ByteBuffer[] {
      TestLog.batch(5_000, id, 1), TestLog.batch(200, id + 1, 2), TestLog.batch(9_000, id + 2, 3)
    };
  }

  static ByteBuffer contents(long id) {
    return TestLog.frame(100, batches(id));
  }

  static TestLog write(SegmentStore store, long id) throws InterruptedException {
    TestLog log = TestLog.open(store, TestLog.spec(id));
    for (ByteBuffer batch : batches(id)) {
      log.append(batch);
    }
    log.awaitDurable();
    return log;
  }

  static void seal(SegmentStore store, long id) {
    store.seal(new SegmentId(id), END, TABLE_AT_END).toCompletableFuture().join();
  }

  /// Writes and seals the segments from 1 to `last`.
  static void writeSealed(SegmentStore store, long last) throws InterruptedException {
    for (long id = 1; id <= last; id++) {
      write(store, id);
      seal(store, id);
    }
  }

  static void assertWhole(SegmentStore store, long id) throws Exception {
    try (LogSlice slice = store.reads().read(new SegmentId(id), 100, END, 1 << 20)) {
      assertThat(slice.asBuffer()).as("segment %d", id).isEqualTo(contents(id));
    }
  }
}
