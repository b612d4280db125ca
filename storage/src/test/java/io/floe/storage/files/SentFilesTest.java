package io.floe.storage.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.JournalFormat;
import io.floe.storage.MemoryDirectory;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.StoreTuning;
import io.floe.storage.TestLog;
import io.floe.storage.TestLogging;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.StorageFile;
import io.floe.storage.io.channel.FileChannelIo;
import io.floe.testsupport.disk.ForwardingIo;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A socket refers to a file's cached pages until its peer has read them. Writes are buffered here,
/// so that they change those pages.
class SentFilesTest {
  private static final SegmentId ID = new SegmentId(1);
  private static final int BATCH_BYTES = 10_000;

  /// More than the tail cache keeps.
  private static final int BATCHES = 100;

  private static final long HOUR_NANOS = 3_600_000_000_000L;

  @TempDir(factory = MemoryDirectory.class)
  Path directory;

  private SocketChannel sender;
  private SocketChannel slowReader;

  @BeforeEach
  void connect() throws IOException {
    TestLogging.quiet();
    try (ServerSocketChannel server = ServerSocketChannel.open()) {
      server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      slowReader = SocketChannel.open(server.getLocalAddress());
      sender = server.accept().setOption(StandardSocketOptions.SO_SNDBUF, 1 << 20);
    }
  }

  @AfterEach
  void disconnect() throws IOException {
    sender.close();
    slowReader.close();
  }

  private SegmentStore open() throws StoreException {
    return SegmentStores.open(
        new StoreSettings(
            directory,
            StoreSettings.Io.FILE_CHANNEL,
            1 << 20,
            4 << 10,
            16 << 20,
            16,
            4096,
            1 << 20,
            2),
        new StoreTuning(
            64 << 10,
            HOUR_NANOS,
            16,
            HOUR_NANOS,
            8,
            1L << 30,
            1 << 20,
            0,
            JournalFormat.WRITE_AHEAD),
        () ->
            new ForwardingIo(FileChannelIo.create(16)) {
              @Override
              public StorageFile open(Path path, Mode mode, boolean direct) throws IOException {
                return super.open(path, mode, false);
              }
            });
  }

  private static ByteBuffer batch(long segment, long offset) {
    return TestLog.stamped(TestLog.batch(BATCH_BYTES, 1_000 * segment + offset, 1), offset);
  }

  private static void write(SegmentStore store, long segment) throws InterruptedException {
    TestLog log = TestLog.open(store, TestLog.spec(segment, 0, true));
    for (int offset = 0; offset < BATCHES; offset++) {
      log.append(batch(segment, offset));
      log.awaitDurable();
    }
  }

  private static void seal(SegmentStore store, long endOffset) {
    store.seal(ID, endOffset, TestLog.TABLE).toCompletableFuture().join();
  }

  private static void delete(SegmentStore store) {
    store.delete(ID).toCompletableFuture().join();
    // Queued behind the task that recycles the file.
    store.delete(new SegmentId(99)).toCompletableFuture().join();
  }

  private static LogSlice fileSlice(SegmentStore store, long offset) throws StoreException {
    LogSlice slice = store.reads().read(ID, offset, offset + 1, 1);
    assertThat(slice.getClass()).hasToString("class io.floe.storage.read.FileSlice");
    return slice;
  }

  private void send(SegmentStore store, long offset) throws StoreException, IOException {
    try (LogSlice slice = fileSlice(store, offset)) {
      for (long sent = 0; sent < slice.sizeBytes(); ) {
        sent += slice.transferTo(sent, sender);
      }
    }
  }

  private void assertReceived(long offset) throws IOException {
    sender.shutdownOutput();
    assertThat(slowReader.socket().getInputStream().readAllBytes())
        .isEqualTo(batch(ID.value(), offset).array());
  }

  @Test
  void aSlowReaderGetsNoBytesOfTheSegmentThatFollowsADeletedOne() throws Exception {
    try (SegmentStore store = open()) {
      write(store, 1);
      seal(store, BATCHES);
      send(store, 1);
      delete(store);
      write(store, 2);
      assertReceived(1);
    }
  }

  @Test
  void norIfAnEarlierRunSentThem() throws Exception {
    try (SegmentStore store = open()) {
      write(store, 1);
      seal(store, BATCHES);
      send(store, 1);
    }
    try (SegmentStore store = open()) {
      delete(store);
      write(store, 2);
      assertReceived(1);
    }
  }

  @Test
  void norIfAnEarlierReleasePooledTheFile() throws Exception {
    try (SegmentStore store = open()) {
      write(store, 1);
      seal(store, BATCHES);
      send(store, 1);
      Files.createLink(directory.resolve("pool/0.log"), directory.resolve("segments/00/1.log"));
      delete(store);
    }
    try (SegmentStore store = open()) {
      assertThat(directory.resolve("pool")).isEmptyDirectory();
      write(store, 2);
      assertReceived(1);
    }
  }

  @Test
  void aFileThatWasOnlyCopiedFromIsRecycled() throws Exception {
    try (SegmentStore store = open()) {
      write(store, 1);
      seal(store, BATCHES);
      try (LogSlice slice = fileSlice(store, 1)) {
        assertThat(slice.asBuffer()).isEqualTo(batch(1, 1));
      }
      delete(store);
      assertThat(directory.resolve("pool")).isNotEmptyDirectory();
    }
  }

  @Test
  void aSealBelowWhatWasSentDoesNotZeroIt() throws Exception {
    try (SegmentStore store = open()) {
      write(store, 1);
      send(store, 1);
      try (LogSlice unsent = fileSlice(store, 2)) {
        seal(store, 1);
        assertThatThrownBy(() -> unsent.transferTo(0, sender)).isInstanceOf(EOFException.class);
      }
      assertReceived(1);
      assertThat(store.reads().summary(ID).sizeBytes()).isEqualTo(batch(1, 0).remaining());
    }
  }
}
