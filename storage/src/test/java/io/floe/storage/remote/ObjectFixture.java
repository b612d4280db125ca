package io.floe.storage.remote;

import io.floe.model.LogSlice;
import io.floe.model.ObjectKey;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.storage.objects.ObjectBody;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// A real segment store beside a bucket.
abstract class ObjectFixture {
  static final int MIB = 1 << 20;
  static final byte[] PRODUCERS = {1, 2, 3};

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  SegmentStore local;
  WatchedStore bucket;

  @BeforeEach
  void open() throws Exception {
    TestLogging.quiet();
    local =
        SegmentStores.open(
            StoreSettings.of(directory.resolve("store")),
            new StoreTuning(MIB, 30_000_000_000L, 32),
            () -> FileChannelIo.create(32));
    bucket = new WatchedStore(Files.createDirectory(directory.resolve("bucket")));
    bucket.put(ObjectKey.marker("c"), ObjectBody.of(new byte[1]));
    bucket.requests.set(0);
  }

  @AfterEach
  void close() {
    local.close();
  }

  /// Writes and seals a segment that begins at offset 100.
  UploadSource seal(long id, int batches, IntFunction<ByteBuffer> batch) throws Exception {
    SegmentSpec spec = TestLog.spec(id);
    TestLog log = TestLog.open(local, spec);
    for (int i = 0; i < batches; i++) {
      log.append(batch.apply(i));
      if (i % 64 == 63) {
        log.awaitDurable();
      }
    }
    log.awaitDurable();
    long end = log.segment().endOffset();
    long digest = log.segment().digest();
    Waits.get(local.seal(spec.id(), end, PRODUCERS));
    return new UploadSource(
        spec,
        end,
        digest,
        false,
        PRODUCERS,
        (offset, limit, maxBytes) -> local.reads().read(spec.id(), offset, limit, maxBytes));
  }

  /// A segment whose blocks have four records each.
  UploadSource sealBlocks(long id, int blocks) throws Exception {
    ByteBuffer batch = TestLog.batch(MIB / 4 - 200, id, 1);
    return seal(id, 4 * blocks, _ -> batch);
  }

  SegmentObject upload(UploadSource source) throws Exception {
    return upload(source, 0);
  }

  SegmentObject upload(UploadSource source, long nonce) throws Exception {
    SegmentSpec spec = source.spec();
    return SegmentUpload.run(
        source, bucket, new ObjectKey("c", spec.partition(), spec.id(), 0, nonce));
  }

  Path file(SegmentObject object) {
    return directory.resolve("bucket").resolve(object.key().toString());
  }

  static void flip(Path file, long position) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      channel.read(one, position);
      channel.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 1)}), position);
    }
  }

  static LogSlice read(ObjectReads reads, SegmentObject object, long offset) {
    return Waits.get(reads.read(object, null, offset, object.endOffset(), MIB));
  }
}
