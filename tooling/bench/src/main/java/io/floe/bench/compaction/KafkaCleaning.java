package io.floe.bench.compaction;

import io.floe.bench.BenchException;
import io.floe.bench.disk.ScratchDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.Cleaner;
import org.apache.kafka.storage.internals.log.CleanerStats;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.apache.kafka.storage.internals.log.LogToClean;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.SkimpyOffsetMap;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import org.apache.kafka.storage.internals.utils.Throttler;
import org.apache.kafka.storage.log.metrics.BrokerTopicStats;
import org.jspecify.annotations.Nullable;

/// A pass of Kafka's `Cleaner` over a log on disk, without a broker and with a broker's defaults.
public final class KafkaCleaning implements AutoCloseable {
  // log.cleaner.dedupe.buffer.size, half of log.cleaner.io.buffer.size, message.max.bytes, and
  // log.cleaner.io.buffer.load.factor.
  private static final int OFFSET_MAP_BYTES = 128 << 20;
  private static final int IO_BUFFER_BYTES = 256 << 10;
  private static final int MESSAGE_BYTES_MAX = 1_048_588;
  private static final double LOAD_FACTOR = 0.9;

  private final Path directory;
  private final Cleaner cleaner;
  private final KafkaScheduler scheduler = new KafkaScheduler(1);
  private @Nullable UnifiedLog log;
  private List<LogSegment> replaced = List.of();

  public KafkaCleaning(Path directory) throws IOException {
    this.directory = directory;
    try {
      cleaner =
          new Cleaner(
              0,
              new SkimpyOffsetMap(OFFSET_MAP_BYTES),
              IO_BUFFER_BYTES,
              MESSAGE_BYTES_MAX,
              LOAD_FACTOR,
              new Throttler(Double.MAX_VALUE, 300, "cleaner-io", "bytes", Time.SYSTEM),
              Time.SYSTEM,
              partition -> {});
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
    scheduler.startup();
  }

  /// Writes and syncs a new log, because a pass replaces its input. It stays in the page cache.
  public void prepare(List<ByteBuffer> batches) throws IOException {
    deleteLog();
    UnifiedLog created =
        UnifiedLog.create(
            Files.createDirectories(directory.resolve("bench-0")).toFile(),
            new LogConfig(Map.of("cleanup.policy", "compact", "file.delete.delay.ms", "3600000")),
            0,
            0,
            scheduler,
            new BrokerTopicStats(),
            Time.SYSTEM,
            Integer.MAX_VALUE,
            new ProducerStateManagerConfig(Integer.MAX_VALUE, false),
            Integer.MAX_VALUE,
            new LogDirFailureChannel(1),
            true,
            Optional.empty());
    log = created;
    for (ByteBuffer batch : batches) {
      if (created.activeSegment().size() >= FloeCleaning.SEGMENT_BYTES) {
        created.roll();
      }
      created.appendAsFollower(MemoryRecords.readableRecords(batch.duplicate()), 0);
    }
    created.roll();
    created.flush(false);
    replaced = List.copyOf(created.logSegments(0, created.logEndOffset()));
    created.updateHighWatermark(created.logEndOffset());
  }

  /// Runs a pass, which syncs its output, and returns the number of surviving records.
  public long clean() throws IOException {
    UnifiedLog dirty = Objects.requireNonNull(log);
    try {
      Map.Entry<Long, CleanerStats> result =
          cleaner.clean(new LogToClean(dirty, 0, dirty.logEndOffset(), true));
      if (result.getKey() != dirty.logEndOffset()) {
        throw new BenchException("Kafka's pass ended early, at offset " + result.getKey());
      }
      return result.getValue().messagesWritten();
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  private void deleteLog() {
    if (log != null) {
      log.close();
      // With the replaced segments, which are no longer part of the log.
      replaced.forEach(segment -> Utils.closeQuietly(segment.log(), "a segment"));
      ScratchDirectory.delete(log.dir().toPath());
      log = null;
    }
  }

  @Override
  public void close() {
    deleteLog();
    try {
      scheduler.shutdown();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
