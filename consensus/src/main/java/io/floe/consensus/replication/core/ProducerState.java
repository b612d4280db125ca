package io.floe.consensus.replication.core;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.isolation.OutcomeList;
import io.floe.model.batch.BatchInfo;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.transaction.ActiveProducer;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What a partition remembers of its idempotent producers: of each the epoch and the last ten
/// batches with their offsets, so that a batch that is sent again is told from a new one.
///
/// Older ones are not lost on it: sequences have no gaps, so it suffices to know how many of them
/// are in the log. A client may ask for such a batch late. While a former writer does not answer
/// for one, the next writer takes as many newer ones as the client likes to send.
///
/// The table at an offset is a pure function of the batches below it (I18): whoever replays the log
/// gets the same table, byte for byte. So nothing here knows a clock. Producers are forgotten, the
/// one that was silent for the longest stretch of the log first,
/// - when there are more than [#PRODUCERS_MAX], and
/// - when its last timestamp lies more than [#EXPIRY_MILLIS] before the newest one in the table and
///   there are more than [#PRODUCERS_KEPT] of them.
///
/// The second bound is there since producers make the timestamps: a single record from the far
/// future must not make a partition forget everyone. A producer with an open transaction is never
/// forgotten and counts toward neither bound; the writer limits their number.
///
/// The table also holds the [OutcomeList] of the segment that it has reached. Whoever replays into
/// another segment calls [#beginSegment] first.
///
/// Stored form:
///
/// ```
///   0         1            9                   17         21
///   +---------+------------+-------------------+----------+------------------------
///   | version | end offset | newest timestamp  | count    | producers, longest
///   |    2    |            |                   |          | silent first …
///   +---------+------------+-------------------+----------+------------------------
///
///   producer:
///   0             8       10               18          22           23
///   +-------------+-------+----------------+-----------+------------+-------------------------
///   | producer id | epoch | last timestamp | sequences | n (1 – 10) | n × batch, oldest first
///   +-------------+-------+----------------+-----------+------------+-------------------------
///
///   batch:
///   0               4               8             16
///   +---------------+---------------+-------------+
///   | base sequence | last sequence | base offset |
///   +---------------+---------------+-------------+
/// ```
///
/// Version 3 is written only for a table with transactional state. It has the outcome list between
/// the count and the producers, and a 4-byte coordinator epoch before each `n`, which may be 0.
///
/// All numbers are big-endian.
///
/// Thread-safety: none; belongs to one writer at a time.
public final class ProducerState {
  /// Answer of [#check]: the batch is new and in sequence.
  static final long NEW = -1;

  /// Answer of [#check]: see [AppendRefusal#OUT_OF_ORDER_SEQUENCE].
  static final long OUT_OF_ORDER = -2;

  /// Answer of [#check]: see [AppendRefusal#PRODUCER_FENCED].
  static final long FENCED = -3;

  /// Answer of [#check]: the batch is in the log, below the place of [#oldestOffset], and where is
  /// not known any more.
  static final long FORGOTTEN = -4;

  static final int PRODUCERS_KEPT = 1_000;
  static final int PRODUCERS_MAX = 10_000;
  static final long EXPIRY_MILLIS = 24 * 3_600_000L;

  /// Kafka's clients keep at most five batches in flight for each connection. Those that a former
  /// writer did not answer are sent again when the next one has taken five more.
  static final int BATCHES_KEPT = 10;

  /// Half of the circle on which sequences run: of two, the later one lies less than that ahead.
  private static final int SEQUENCES_MAX = 1 << 30;

  private static final FormatVersion VERSION = new FormatVersion("producer state", 3);
  private static final int VERSION_WITHOUT_TRANSACTIONS = 2;
  private static final int HEAD_BYTES = 21;
  private static final int PRODUCER_BYTES = 23;
  private static final int BATCH_BYTES = 16;

  private final int producersKept;
  private final int producersMax;

  /// Looked up only, never iterated: the order is that of the list from `silent` to `recent`.
  private final Map<Long, Producer> byId = new HashMap<>();

  private @Nullable Producer silent;
  private @Nullable Producer recent;
  private long endOffset;
  private long newestTimestamp;
  private OutcomeList outcomes = new OutcomeList(0);

  /// The table of an empty partition.
  public ProducerState() {
    this(PRODUCERS_KEPT, PRODUCERS_MAX);
  }

  ProducerState(int producersKept, int producersMax) {
    this.producersKept = producersKept;
    this.producersMax = producersMax;
  }

  /// Offset after the last batch that the table knows of: what it is the table *at*.
  public long endOffset() {
    return endOffset;
  }

  public int producerCount() {
    return byId.size();
  }

  /// The open transactions, and the outcomes since [#beginSegment]. Not to be changed.
  public OutcomeList outcomes() {
    return outcomes;
  }

  /// The producer's epoch, or -1 if it is not known.
  public short epochOf(long producerId) {
    Producer producer = byId.get(producerId);
    return producer == null ? -1 : producer.epoch;
  }

  /// Every producer, the longest silent first.
  public List<ActiveProducer> activeProducers() {
    List<ActiveProducer> all = new ArrayList<>(byId.size());
    for (Producer p = silent; p != null; p = p.newer) {
      all.add(
          new ActiveProducer(
              new ProducerIdentity(p.id, p.epoch),
              p.batches == 0 ? -1 : p.lastSequences[p.newest],
              p.lastTimestamp,
              p.coordinatorEpoch,
              outcomes.firstOffsetOf(p.id)));
    }
    return all;
  }

  /// Makes this the table at the base of a segment: the outcomes of the previous one are dropped.
  public void beginSegment() {
    outcomes = outcomes.next(endOffset);
  }

  /// Judges a batch that a producer sent: [#NEW], [#OUT_OF_ORDER], [#FENCED], [#FORGOTTEN], or the
  /// base offset of the batch that it repeats. A marker is [#NEW] or [#FENCED].
  long check(BatchInfo batch) {
    if (!batch.isIdempotent()) {
      return NEW;
    }
    if (batch.kind().isMarker()) {
      return batch.producerEpoch() < epochOf(batch.producerId()) ? FENCED : NEW;
    }
    if (batch.baseSequence() < 0 || batch.producerEpoch() < 0) {
      return OUT_OF_ORDER;
    }
    Producer producer = byId.get(batch.producerId());
    if (producer == null) {
      // It may have been forgotten: any sequence may be the next one, see FirstBatchGate.
      return NEW;
    }
    if (batch.producerEpoch() < producer.epoch) {
      return FENCED;
    }
    if (batch.producerEpoch() > producer.epoch || producer.batches == 0) {
      return batch.baseSequence() == 0 ? NEW : OUT_OF_ORDER;
    }
    long original = producer.originalOf(batch);
    if (original >= 0) {
      return original;
    }
    if (batch.baseSequence() == producer.nextSequence()) {
      return NEW;
    }
    return producer.hadBeforeRemembered(batch) ? FORGOTTEN : OUT_OF_ORDER;
  }

  /// Base offset of the oldest batch that is remembered of a producer.
  long oldestOffset(long producerId) {
    Producer producer = byId.get(producerId);
    if (producer == null) {
      throw new IllegalArgumentException("no producer " + producerId);
    }
    return producer.baseOffsets[producer.oldestSlot()];
  }

  /// Whether one sequence comes before another, on the circle on which they run.
  static boolean isBefore(int sequence, int other) {
    int distance = Producer.distance(sequence, other);
    return distance > 0 && distance < SEQUENCES_MAX;
  }

  boolean knows(long producerId) {
    return byId.containsKey(producerId);
  }

  /// Takes the next batch of the log: one that was assigned its place, or one that a recovery read.
  ///
  /// Errors: [BrokenInvariant] when it does not begin at [#endOffset()].
  public void replay(BatchInfo batch, long baseOffset) {
    if (baseOffset != endOffset) {
      throw new BrokenInvariant(
          "I18 ProducerStateExact",
          "batch at " + baseOffset + " for producer state at " + endOffset);
    }
    endOffset = Math.addExact(baseOffset, batch.recordCount());
    if (!batch.isIdempotent()) {
      return;
    }
    Producer producer = byId.get(batch.producerId());
    if (producer == null) {
      producer = new Producer(batch.producerId(), batch.producerEpoch());
      byId.put(batch.producerId(), producer);
    } else {
      unlink(producer);
    }
    if (batch.kind().isMarker()) {
      producer.addMarker(batch);
    } else {
      producer.add(batch, baseOffset);
    }
    outcomes.replay(batch, baseOffset);
    linkLast(producer);
    newestTimestamp = Math.max(newestTimestamp, producer.lastTimestamp);
    expire();
  }

  /// Goes on at a later offset, past batches that nobody can read any more. Transactions that are
  /// open across them count as aborted.
  ///
  /// Errors: [BrokenInvariant] when that is before [#endOffset()].
  public void passOver(long toOffset) {
    if (toOffset < endOffset) {
      throw new BrokenInvariant(
          "I18 ProducerStateExact",
          "passing over to " + toOffset + " in producer state at " + endOffset);
    }
    if (toOffset > endOffset) {
      outcomes.batchesLost(endOffset);
    }
    endOffset = toOffset;
  }

  /// The stored form.
  public byte[] encode() {
    int bytes = HEAD_BYTES;
    boolean isTransactional = !outcomes.isEmpty();
    for (Producer p = silent; p != null; p = p.newer) {
      bytes += PRODUCER_BYTES + p.batches * BATCH_BYTES;
      isTransactional |= p.batches == 0 || p.coordinatorEpoch != -1;
    }
    if (isTransactional) {
      bytes += outcomes.sizeBytes() + byId.size() * Integer.BYTES;
    }
    ByteBuffer out = ByteBuffer.allocate(bytes);
    out.put((byte) (isTransactional ? VERSION.number() : VERSION_WITHOUT_TRANSACTIONS))
        .putLong(endOffset)
        .putLong(newestTimestamp)
        .putInt(byId.size());
    if (isTransactional) {
      outcomes.encode(out);
    }
    for (Producer p = silent; p != null; p = p.newer) {
      p.encode(out, isTransactional);
    }
    return out.array();
  }

  /// Reads what [#encode] wrote.
  ///
  /// Errors: `IllegalArgumentException` when the bytes are anything else.
  public static ProducerState decode(byte[] bytes) {
    ByteBuffer in = afterVersion(bytes);
    boolean isTransactional = bytes[0] == VERSION.number();
    int producerBytes = PRODUCER_BYTES + (isTransactional ? Integer.BYTES : 0);
    ProducerState state = new ProducerState();
    state.endOffset = in.getLong();
    state.newestTimestamp = in.getLong();
    int count = in.getInt();
    check(
        count >= 0 && count <= in.remaining() / producerBytes,
        "says " + count + " producers in " + in.remaining() + " bytes");
    check(state.endOffset >= 0 && state.newestTimestamp >= 0, "has a negative position");
    state.outcomes =
        isTransactional
            ? OutcomeList.decode(in, state.endOffset, state.endOffset)
            : new OutcomeList(state.endOffset);
    for (int i = 0; i < count; i++) {
      check(in.remaining() >= producerBytes, "ends early");
      Producer producer = new Producer(in.getLong(), in.getShort());
      producer.lastTimestamp = in.getLong();
      int sequences = in.getInt();
      producer.coordinatorEpoch = isTransactional ? in.getInt() : -1;
      int batches = in.get();
      check(
          batches >= (isTransactional ? 0 : 1) && batches <= BATCHES_KEPT,
          "says " + batches + " batches");
      check(in.remaining() >= batches * BATCH_BYTES, "ends early");
      for (int b = 0; b < batches; b++) {
        producer.add(in.getInt(), in.getInt(), in.getLong());
      }
      check(
          sequences >= producer.sequences && sequences <= SEQUENCES_MAX,
          "says " + sequences + " sequences");
      producer.sequences = sequences;
      check(state.byId.put(producer.id, producer) == null, "has a producer twice");
      state.linkLast(producer);
    }
    check(!in.hasRemaining(), "has " + in.remaining() + " bytes too many");
    check(
        state.byId.keySet().containsAll(state.outcomes.open().keySet()),
        "has an open transaction without its producer");
    return state;
  }

  /// Reads only the outcome list of the table at the end of a segment.
  ///
  /// Errors: `IllegalArgumentException` when the bytes are no table at `endOffset`.
  public static OutcomeList decodeOutcomes(byte[] bytes, long baseOffset, long endOffset) {
    ByteBuffer in = afterVersion(bytes);
    long found = in.getLong();
    check(found == endOffset, "is at offset " + found + ", not at " + endOffset);
    return bytes[0] == VERSION.number()
        ? OutcomeList.decode(in.position(HEAD_BYTES), baseOffset, endOffset)
        : new OutcomeList(baseOffset);
  }

  private static ByteBuffer afterVersion(byte[] bytes) {
    String unsupported = unsupportedVersion(bytes);
    if (unsupported != null) {
      throw new IllegalArgumentException(unsupported);
    }
    check(bytes.length >= HEAD_BYTES, "has only " + bytes.length + " bytes");
    return ByteBuffer.wrap(bytes).position(1);
  }

  /// The error for a stored form of another format version, or null.
  public static @Nullable String unsupportedVersion(byte[] bytes) {
    return bytes.length == 0
            || bytes[0] == VERSION.number()
            || bytes[0] == VERSION_WITHOUT_TRANSACTIONS
        ? null
        : VERSION.unsupported(Byte.toUnsignedInt(bytes[0]));
  }

  private static void check(boolean holds, String problem) {
    if (!holds) {
      throw new IllegalArgumentException("producer state " + problem);
    }
  }

  private void expire() {
    while (silent != null && isExpired(silent)) {
      Producer producer = silent;
      unlink(producer);
      if (outcomes.firstOffsetOf(producer.id) >= 0) {
        linkLast(producer);
      } else {
        byId.remove(producer.id);
      }
    }
  }

  private boolean isExpired(Producer producer) {
    int count = byId.size() - outcomes.openCount();
    return count > producersMax
        || (count > producersKept && newestTimestamp - producer.lastTimestamp > EXPIRY_MILLIS);
  }

  private void linkLast(Producer producer) {
    producer.older = recent;
    producer.newer = null;
    if (recent == null) {
      silent = producer;
    } else {
      recent.newer = producer;
    }
    recent = producer;
  }

  private void unlink(Producer producer) {
    Producer older = producer.older;
    Producer newer = producer.newer;
    if (older == null) {
      silent = newer;
    } else {
      older.newer = newer;
    }
    if (newer == null) {
      recent = older;
    } else {
      newer.older = older;
    }
  }

  /// One producer, and its neighbours in the order of their last batches.
  private static final class Producer {
    private final long id;
    private short epoch;
    private long lastTimestamp;

    /// Of its last marker, or -1.
    private int coordinatorEpoch = -1;

    /// How many sequences of the epoch are in the log, without a gap up to the last one; stops at
    /// [#SEQUENCES_MAX].
    private int sequences;

    private final int[] baseSequences = new int[BATCHES_KEPT];
    private final int[] lastSequences = new int[BATCHES_KEPT];
    private final long[] baseOffsets = new long[BATCHES_KEPT];
    private int newest = -1;
    private int batches;
    private @Nullable Producer older;
    private @Nullable Producer newer;

    Producer(long id, short epoch) {
      this.id = id;
      this.epoch = epoch;
    }

    void add(BatchInfo batch, long baseOffset) {
      if (batch.producerEpoch() != epoch) {
        beginEpoch(batch.producerEpoch());
      }
      lastTimestamp = Math.max(0, batch.maxTimestamp());
      add(batch.baseSequence(), batch.lastSequence(), baseOffset);
    }

    /// A marker takes no sequence.
    void addMarker(BatchInfo marker) {
      if (marker.producerEpoch() > epoch) {
        beginEpoch(marker.producerEpoch());
      }
      lastTimestamp = Math.max(0, marker.maxTimestamp());
      coordinatorEpoch = marker.coordinatorEpoch();
    }

    private void beginEpoch(short next) {
      epoch = next;
      sequences = 0;
      batches = 0;
    }

    void add(int baseSequence, int lastSequence, long baseOffset) {
      newest = (newest + 1) % BATCHES_KEPT;
      baseSequences[newest] = baseSequence;
      lastSequences[newest] = lastSequence;
      baseOffsets[newest] = baseOffset;
      batches = Math.min(batches + 1, BATCHES_KEPT);
      long more = distance(baseSequence, lastSequence) + 1L;
      sequences = (int) Math.min(sequences + more, SEQUENCES_MAX);
    }

    long originalOf(BatchInfo batch) {
      for (int back = 0; back < batches; back++) {
        int slot = slot(back);
        if (baseSequences[slot] == batch.baseSequence()
            && lastSequences[slot] == batch.lastSequence()) {
          return baseOffsets[slot];
        }
      }
      return NEW;
    }

    int nextSequence() {
      return (lastSequences[newest] + 1) & Integer.MAX_VALUE;
    }

    /// Whether the whole batch lies before those that are remembered.
    boolean hadBeforeRemembered(BatchInfo batch) {
      int remembered = distance(baseSequences[oldestSlot()], nextSequence());
      int toLast = distance(batch.lastSequence(), nextSequence());
      int toBase = distance(batch.baseSequence(), nextSequence());
      return toLast > remembered && toBase >= toLast && toBase <= sequences;
    }

    /// Steps from one sequence to a later one; after the largest comes 0.
    private static int distance(int from, int to) {
      return (to - from) & Integer.MAX_VALUE;
    }

    int oldestSlot() {
      return slot(batches - 1);
    }

    void encode(ByteBuffer out, boolean isTransactional) {
      out.putLong(id).putShort(epoch).putLong(lastTimestamp).putInt(sequences);
      if (isTransactional) {
        out.putInt(coordinatorEpoch);
      }
      out.put((byte) batches);
      for (int back = batches - 1; back >= 0; back--) {
        int slot = slot(back);
        out.putInt(baseSequences[slot]).putInt(lastSequences[slot]).putLong(baseOffsets[slot]);
      }
    }

    private int slot(int back) {
      return (newest - back + BATCHES_KEPT) % BATCHES_KEPT;
    }
  }
}
