package io.floe.actors.partition;

import io.floe.consensus.replication.core.ProducerState;
import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.MarkerBatch;
import io.floe.storage.DurabilityListener;
import io.floe.storage.Fence;
import io.floe.storage.FenceAnswer;
import io.floe.storage.FenceRequest;
import io.floe.storage.JournalFormat;
import io.floe.storage.OpenSegment;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.ReplicaStatus;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentReads;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreStatistics;
import io.floe.storage.TailSlice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A store in memory that makes durable, refuses and fails when the test says so.
///
/// Thread-safety: any thread.
final class FakeStore implements SegmentStore {
  /// Of every segment; null if none can be read.
  SegmentReads.@Nullable Summary summary;

  /// Calls that matter for their order, in order.
  final List<String> calls = new ArrayList<>();

  private final TreeMap<SegmentId, Segment> segments = new TreeMap<>();
  private final Set<SegmentId> fenced = new HashSet<>();
  private OpenSegment.Space space = OpenSegment.Space.READY;
  private boolean isAutomatic;
  private @Nullable StoreException sealFailure;

  volatile boolean isProbeOverdue;

  @Override
  public boolean isProbeOverdue() {
    return isProbeOverdue;
  }

  synchronized void space(OpenSegment.Space answer) {
    space = answer;
  }

  /// From now on everything is durable as soon as it is appended.
  synchronized void automatic() {
    isAutomatic = true;
  }

  synchronized void failSeals(@Nullable StoreException failure) {
    sealFailure = failure;
  }

  /// A sealer has fenced a segment that was not opened here yet.
  synchronized void fence(long id) {
    fenced.add(new SegmentId(id));
  }

  synchronized List<String> calls() {
    return List.copyOf(calls);
  }

  synchronized Segment segment(long id) {
    Segment segment = segments.get(new SegmentId(id));
    if (segment == null) {
      throw new AssertionError("segment " + id + " was not opened, only " + segments.keySet());
    }
    return segment;
  }

  /// What every segment took, in order.
  synchronized List<String> values() {
    List<String> all = new ArrayList<>();
    segments.values().forEach(segment -> all.addAll(segment.values));
    return all;
  }

  final class Segment implements OpenSegment {
    private final SegmentSpec spec;
    private final DurabilityListener listener;
    private final List<String> values = new ArrayList<>();
    private long end;
    private long durable;
    private long bytes;
    private boolean isReserved;
    private int givenBack;

    /// Completed by whoever says that everything is synced.
    final CompletableFuture<Void> settled = new CompletableFuture<>();

    Segment(SegmentSpec spec, DurabilityListener listener) {
      this.spec = spec;
      this.listener = listener;
      this.end = spec.baseOffset();
      this.durable = end;
    }

    DurabilityListener listener() {
      return listener;
    }

    /// Makes it larger, as appends would.
    void grow(long sizeBytes) {
      synchronized (FakeStore.this) {
        bytes += sizeBytes;
      }
    }

    /// Makes all that was appended durable.
    void sync() {
      long now;
      synchronized (FakeStore.this) {
        durable = end;
        now = end;
      }
      listener.onDurable(now);
    }

    @Override
    public SegmentSpec spec() {
      return spec;
    }

    @Override
    public CompletionStage<?> settle() {
      return settled;
    }

    @Override
    public Space reserve(int sizeBytes) {
      synchronized (FakeStore.this) {
        isReserved = space == Space.READY;
        return space;
      }
    }

    @Override
    public void giveBack() {
      synchronized (FakeStore.this) {
        givenBack++;
      }
    }

    @Override
    public Space reserveRecovery(long attempt, int sizeBytes) {
      throw new AssertionError("nothing is fenced here");
    }

    @Override
    public boolean appendRecovery(long attempt, ByteBuffer batches, long baseOffset) {
      throw new AssertionError("nothing is fenced here");
    }

    @Override
    public @Nullable TailSlice unsyncedSlice(long fromOffset, int maxBytes) {
      return null;
    }

    @Override
    public @Nullable Fence fence() {
      return null;
    }

    /// How often room was given back.
    int givenBack() {
      synchronized (FakeStore.this) {
        return givenBack;
      }
    }

    @Override
    public void append(ByteBuffer batch, long baseOffset) {
      boolean mustSync;
      synchronized (FakeStore.this) {
        // The test may have changed the space since it was reserved.
        if (baseOffset != end || !isReserved) {
          throw new AssertionError("append at " + baseOffset + ", end " + end + ", " + space);
        }
        values.add(Appends.textOf(batch));
        end++;
        bytes += batch.remaining();
        mustSync = isAutomatic;
        FakeStore.this.notifyAll();
      }
      if (mustSync) {
        sync();
      }
    }

    @Override
    public long endOffset() {
      synchronized (FakeStore.this) {
        return end;
      }
    }

    @Override
    public long durableEnd() {
      synchronized (FakeStore.this) {
        return durable;
      }
    }

    @Override
    public long sizeBytes() {
      synchronized (FakeStore.this) {
        return bytes;
      }
    }

    @Override
    public long digest() {
      return 0;
    }
  }

  /// Says to every segment that it has room, as a store does that has just prepared it.
  void wakeAll() {
    List<Segment> all;
    synchronized (this) {
      all = List.copyOf(segments.values());
    }
    all.forEach(segment -> segment.listener.onSpace());
  }

  /// Waits until so many batches were appended altogether.
  synchronized void awaitAppends(int count) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + 60_000_000_000L;
    while (values().size() < count) {
      long left = (deadlineNanos - System.nanoTime()) / 1_000_000;
      if (left <= 0) {
        throw new AssertionError("only " + values() + " appended");
      }
      wait(left);
    }
  }

  @Override
  public StoreIncarnation incarnation() {
    return new StoreIncarnation(1);
  }

  @Override
  public StoreStatistics statistics() {
    throw new UnsupportedOperationException();
  }

  @Override
  public String ioName() {
    return "fake";
  }

  @Override
  public CompletionStage<Void> raiseJournalFormat(JournalFormat format) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public List<RecoveredSegment> recovered() {
    return List.of();
  }

  @Override
  public synchronized OpenSegment open(
      SegmentSpec spec, byte[] producerStateAtBase, DurabilityListener listener) {
    Segment segment = new Segment(spec, listener);
    if (fenced.contains(spec.id()) || segments.put(spec.id(), segment) != null) {
      throw new IllegalArgumentException("opened twice: " + spec.id());
    }
    calls.add("open " + spec.id());
    notifyAll();
    return segment;
  }

  @Override
  public synchronized CompletionStage<Void> seal(
      SegmentId segment, long endOffset, byte[] producerState) {
    calls.add("seal " + segment + " at " + endOffset);
    notifyAll();
    return sealFailure == null
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.failedFuture(sealFailure);
  }

  @Override
  public synchronized CompletionStage<Void> delete(SegmentId segment) {
    calls.add("delete " + segment);
    notifyAll();
    return CompletableFuture.completedFuture(null);
  }

  /// Waits until a call was made so many times.
  synchronized void awaitCall(String call, int times) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + 60_000_000_000L;
    while (calls.stream().filter(call::equals).count() < times) {
      long left = (deadlineNanos - System.nanoTime()) / 1_000_000;
      if (left <= 0) {
        throw new AssertionError(call + " missing in " + calls);
      }
      wait(left);
    }
  }

  /// What the stored producer state has at offset 4.
  volatile BatchInfo lastSealedBatch = new BatchInfo(100, 1, 0, -1, (short) -1, -1);

  /// Footers with another producer state than that.
  final Map<SegmentId, byte[]> footers = new ConcurrentHashMap<>();

  @Override
  public CompletionStage<byte[]> producerState(SegmentId segment) {
    byte[] footer = footers.get(segment);
    if (footer != null) {
      return CompletableFuture.completedFuture(footer);
    }
    ProducerState table = new ProducerState();
    table.passOver(4);
    table.replay(lastSealedBatch, 4);
    return CompletableFuture.completedFuture(table.encode());
  }

  @Override
  public CompletionStage<byte[]> producerStateAtBase(SegmentId segment) {
    return producerState(segment);
  }

  @Override
  public OpenSegment resume(SegmentId segment, DurabilityListener listener) {
    throw new AssertionError("nothing was recovered here");
  }

  @Override
  public CompletionStage<List<FenceAnswer>> fence(Collection<FenceRequest> requests) {
    throw new AssertionError("not for replicas");
  }

  @Override
  public List<Fence> fences() {
    return List.of();
  }

  @Override
  public @Nullable ReplicaStatus status(SegmentId segment) {
    return null;
  }

  @Override
  public SegmentCopy beginCopy(SegmentSpec spec) {
    throw new AssertionError("not for replicas");
  }

  @Override
  public CompletionStage<ScrubResult> verify(SegmentId segment, long bytesPerSecond) {
    throw new AssertionError("nothing to verify");
  }

  @Override
  public List<SegmentId> segments() {
    return List.of();
  }

  @Override
  public synchronized boolean holds(SegmentId segment) {
    return segments.containsKey(segment) || fenced.contains(segment);
  }

  @Override
  public Map<SegmentId, Long> sizes() {
    return Map.of();
  }

  @Override
  public long usableBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public Path directory() {
    return Path.of("memory");
  }

  @Override
  public SegmentReads reads() {
    return new SegmentReads() {
      @Override
      public LogSlice read(SegmentId segment, long offset, long endOffset, int maxBytes)
          throws StoreException {
        throw new StoreException(StoreException.Category.IO, "nothing to read");
      }

      @Override
      public long visitHeaders(
          SegmentId segment, long offset, long endOffset, HeaderVisitor visitor)
          throws StoreException {
        throw new StoreException(StoreException.Category.IO, "nothing to read");
      }

      @Override
      public @Nullable Found firstAtOrAfter(
          SegmentId segment, long timestamp, long fromOffset, long endOffset) {
        return null;
      }

      @Override
      public @Nullable Found maxTimestamp(SegmentId segment, long fromOffset, long endOffset) {
        return null;
      }

      @Override
      public Summary summary(SegmentId segment) throws StoreException {
        if (summary == null) {
          throw new StoreException(StoreException.Category.IO, "nothing to read");
        }
        return summary;
      }

      @Override
      public long bytesBetween(SegmentId segment, long fromOffset, long toOffset) {
        return 0;
      }

      @Override
      public long digestAt(SegmentId segment, long offset) {
        return 0;
      }
    };
  }

  @Override
  public void close() {}

  /// Batches of one record, and what became of them.
  static final class Appends {
    private Appends() {}

    static String textOf(ByteBuffer batch) {
      if (BatchHeader.isControl(batch, batch.position())) {
        return MarkerBatch.kind(batch, batch.position()).name();
      }
      byte[] bytes = new byte[batch.remaining()];
      batch.get(batch.position(), bytes);
      String all = new String(bytes, StandardCharsets.ISO_8859_1);
      return all.substring(all.lastIndexOf('<') + 1, all.lastIndexOf('>'));
    }
  }
}
