package io.floe.embedded;

import io.floe.embedded.EmbeddedException.Reason;
import io.floe.model.LogSlice;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.storage.JournalFormat;
import io.floe.storage.RecoveredSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreException;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.UnsafeApi;
import org.jspecify.annotations.Nullable;

/// Durable topics inside a process: append, read, named cursors. No cluster, no network; one
/// process at a time has a directory open.
///
/// ```
/// try (EmbeddedLog log = EmbeddedLog.open(Path.of("data"))) {
///   EmbeddedTopic orders = log.topic("orders");
///   orders.append("first".getBytes(UTF_8));           // on the disk when it returns
///   EmbeddedCursor billing = orders.cursor("billing");
///   EmbeddedRecord next = billing.next();             // null when there is none yet
/// }
/// ```
///
/// A batch is in the log as a whole or not at all, whatever ends the process or the machine: it is
/// one unit with one checksum, and recovery ends at the last whole one.
///
/// Design. Each topic is a chain of segments of one [SegmentStore]. A segment is never appended to
/// again after a restart: it is sealed at its recovered end, and the next begins there. What the
/// topics are, which segments they have and where their cursors stand is a [Catalog], whose changes
/// are records of a segment of their own. That one is never sealed, so that recovery finds it; each
/// opening, and each few megabytes, begin a new one with all that is known, and delete the old; on
/// a full disk the old one goes on.
///
/// Thread-safety: any thread; appends and saves block until their sync. Errors:
/// [EmbeddedException].
public final class EmbeddedLog implements AutoCloseable {
  /// The catalog's own segments.
  private static final TopicId CATALOG = new TopicId(new UUID(0, 0));

  private static final int CATALOG_BYTES_MAX = 4 << 20;
  private static final int CATALOG_BATCH_BYTES = 1 << 20;
  private static final int READ_BYTES = 1 << 20;
  private static final int NAME_LENGTH_MAX = 249;
  private static final byte[] NO_PRODUCERS = {};

  private final SegmentStore store;
  private final EmbeddedSettings settings;
  private final Catalog catalog = new Catalog();
  private final Map<String, EmbeddedTopic> topics = new TreeMap<>();
  private final ReentrantLock lock = new ReentrantLock();
  private final BatchBuilder events = new BatchBuilder(Compression.NONE, CATALOG_BATCH_BYTES);
  private final @Nullable AppendJournal journal;
  private Lane catalogLane;

  /// At least twice what is known: else each change would write all of a large catalog again. 0
  /// while the catalog of an earlier life goes on.
  private long catalogBytesMax;

  private int epoch;
  private long nextSegment;
  private boolean isClosed;

  private EmbeddedLog(SegmentStore store, EmbeddedSettings settings) throws StoreException {
    this.store = store;
    this.settings = settings;
    // A log on a full disk must still open, and does so with the format that it has.
    store
        .raiseJournalFormat(JournalFormat.WRITE_AHEAD)
        .exceptionally(_ -> null)
        .toCompletableFuture()
        .join();
    List<RecoveredSegment> found =
        store.recovered().stream()
            .sorted(Comparator.comparing(segment -> segment.spec().id()))
            .toList();
    List<RecoveredSegment> oldCatalogs =
        found.stream().filter(segment -> isCatalog(segment.spec())).toList();
    if (oldCatalogs.isEmpty() && !store.segments().isEmpty()) {
      throw new StoreException(
          StoreException.Category.DAMAGED,
          store.directory() + " holds segments, but no catalog of an embedded log");
    }
    for (RecoveredSegment old : oldCatalogs) {
      replay(old);
    }
    found = JournalReplay.run(store, found);
    nextSegment = catalog.nextSegment();
    for (SegmentId id : store.segments()) {
      nextSegment = Math.max(nextSegment, id.value() + 1);
    }
    epoch = catalog.epoch() + 1;
    for (RecoveredSegment left : found) {
      epoch = Math.max(epoch, left.spec().epoch() + 1);
    }
    catalogLane = newLane(CATALOG, 0);
    List<RecoveredSegment> toSeal = adopt(found);
    catalog.bringBackCursors();
    // The room for ids that this life may use before the next snapshot is no matter: those that it
    // used are on the disk, or were deleted by it.
    catalog.apply(new Event.Opened(epoch, nextSegment));
    CompletableFuture<Void> isKnown = CompletableFuture.completedFuture(null);
    try {
      isKnown = writeAll(catalogLane);
    } catch (EmbeddedException e) {
      // A crash during an opening leaves two, of which the newer may be a part.
      if (e.reason() != Reason.NO_SPACE || oldCatalogs.size() != 1) {
        throw e;
      }
      goOnWith(oldCatalogs.getFirst());
      // The old catalog does not know their ends: the next opening must find them as they are.
      toSeal = List.of();
    }
    for (Catalog.Topic topic : catalog.topics()) {
      topics.put(topic.name, topicOf(topic));
    }
    Lane.await(isKnown);
    for (RecoveredSegment left : toSeal) {
      seal(left.spec().id(), left.endOffset());
    }
    deleteUnlisted();
    journal = settings.sync() == Sync.WRITTEN ? AppendJournal.tryCreate(store.directory()) : null;
  }

  /// On a full disk the old catalog goes on: records can be read, and deleted. It does not know
  /// what this opening found; so no topic gets a new segment before all is written, see [#newLane].
  private void goOnWith(RecoveredSegment old) throws StoreException {
    // Waits, for the same reason as [#beginCatalogAnew].
    Lane.await(store.delete(catalogLane.spec().id()).toCompletableFuture());
    catalogLane = new Lane(store, old.spec().id());
    catalogBytesMax = 0;
  }

  /// The old catalog, and files that a crash left behind between a deletion's event and the
  /// deletion.
  private void deleteUnlisted() {
    Set<Long> listed = new HashSet<>(Set.of(catalogLane.spec().id().value()));
    for (Catalog.Topic topic : catalog.topics()) {
      topic.chain.values().forEach(each -> listed.add(each.segment()));
    }
    for (SegmentId id : store.segments()) {
      if (!listed.contains(id.value())) {
        delete(id);
      }
    }
  }

  /// Opens a directory, or makes it, with the default settings.
  public static EmbeddedLog open(Path directory) {
    return open(directory, EmbeddedSettings.DEFAULT);
  }

  /// Opens a directory, or makes it.
  ///
  /// @throws EmbeddedException LOCKED, DAMAGED or FAILED, with the path; FAILED, with the flag, if
  ///   the JVM lacks `--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED`
  public static EmbeddedLog open(Path directory, EmbeddedSettings settings) {
    requireJvmFlag();
    try {
      return on(SegmentStores.open(StoreSettings.of(directory)), settings);
    } catch (StoreException e) {
      throw of(e);
    }
  }

  /// The store uses Agrona's queues, which otherwise fail with an `IllegalAccessError` after the
  /// directory has been created and locked.
  private static void requireJvmFlag() {
    Module agrona = UnsafeApi.class.getModule();
    if (!Object.class.getModule().isExported("jdk.internal.misc", agrona)) {
      throw new EmbeddedException(
          Reason.FAILED,
          "the embedded log needs the JVM flag --add-opens=java.base/jdk.internal.misc="
              + (agrona.isNamed() ? agrona.getName() : "ALL-UNNAMED")
              + ": add it to the java command or to JDK_JAVA_OPTIONS");
    }
  }

  /// On a store of the caller's choice, which the log then owns: for tests that make it fail.
  static EmbeddedLog on(SegmentStore store, EmbeddedSettings settings) {
    EmbeddedLog log = null;
    try {
      log = new EmbeddedLog(store, settings);
      return log;
    } catch (StoreException e) {
      throw of(e);
    } finally {
      if (log == null) {
        store.close();
      }
    }
  }

  /// Opens a namespace: a log of its own in a directory below `root`, which shares nothing with
  /// others.
  ///
  /// @param namespace 1 to 249 of `A-Z a-z 0-9 . _ -`, neither "." nor "..": no two names share a
  ///   directory, and none leaves `root`
  public static EmbeddedLog open(Path root, String namespace, EmbeddedSettings settings) {
    checkName("namespace", namespace);
    return open(root.resolve(namespace), settings);
  }

  private static void checkName(String what, String name) {
    boolean isFine =
        !name.isEmpty()
            && name.length() <= NAME_LENGTH_MAX
            && !name.equals(".")
            && !name.equals("..")
            && name.chars().allMatch(EmbeddedLog::isNameCharacter);
    if (!isFine) {
      throw new IllegalArgumentException(
          what
              + " \""
              + name
              + "\": must be 1 to "
              + NAME_LENGTH_MAX
              + " of A-Z a-z 0-9 . _ -, neither \".\" nor \"..\"");
    }
  }

  private static boolean isNameCharacter(int c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || c == '.'
        || c == '_'
        || c == '-';
  }

  // ---- topics

  /// The topic of that name; made, durably, when there is none.
  ///
  /// @param name as a namespace's
  public EmbeddedTopic topic(String name) {
    checkName("topic", name);
    lock.lock();
    try {
      EmbeddedTopic topic = topics.get(name);
      if (topic == null) {
        Event.TopicMade made = new Event.TopicMade(UUID.randomUUID(), name);
        // Known before its first segment can be found by a recovery.
        Lane.await(record(List.of(made)));
        Catalog.Topic known = catalog.topic(made.id());
        topic = topicOf(Objects.requireNonNull(known));
        topics.put(name, topic);
      }
      return topic;
    } finally {
      lock.unlock();
    }
  }

  private EmbeddedTopic topicOf(Catalog.Topic known) {
    return new EmbeddedTopic(
        this,
        known.id,
        known.name,
        new ArrayList<>(known.chain.values()),
        new HashMap<>(known.cursors));
  }

  /// Names of all topics, in order.
  public List<String> topics() {
    lock.lock();
    try {
      return List.copyOf(topics.keySet());
    } finally {
      lock.unlock();
    }
  }

  /// Deletes a topic with its cursors, and gives its bytes back. Nothing happens when there is
  /// none.
  public void deleteTopic(String name) {
    EmbeddedTopic topic;
    CompletableFuture<Void> isDropped;
    lock.lock();
    try {
      topic = topics.get(name);
      if (topic == null) {
        return;
      }
      isDropped = record(List.of(new Event.TopicDropped(topic.id())));
      topics.remove(name);
    } finally {
      lock.unlock();
    }
    List<Long> segments = topic.end();
    Lane.await(isDropped);
    segments.forEach(segment -> delete(new SegmentId(segment)));
  }

  /// Waits for what is under way and closes. What was appended with [Sync#BACKGROUND] is on the
  /// disk then.
  @Override
  public void close() {
    List<EmbeddedTopic> open;
    boolean isFirst;
    lock.lock();
    try {
      isFirst = !isClosed;
      isClosed = true;
      open = List.copyOf(topics.values());
    } finally {
      lock.unlock();
    }
    try {
      closeAll(open);
      // Only after every flush has succeeded, and while the directory is still locked.
      if (isFirst && journal != null) {
        AppendJournal.delete(store.directory());
      }
    } finally {
      if (journal != null) {
        journal.close();
      }
      store.close();
    }
  }

  /// Ends every topic before the first flush, which may fail.
  private static void closeAll(List<EmbeddedTopic> open) {
    open.stream().map(EmbeddedTopic::close).toList().forEach(Lane::await);
  }

  // ---- for topics

  EmbeddedSettings settings() {
    return settings;
  }

  /// A new segment of a topic.
  Lane newLane(TopicId topic, long baseOffset) {
    lock.lock();
    try {
      if (catalogBytesMax == 0 && !topic.equals(CATALOG)) {
        beginCatalogAnew();
        if (catalogBytesMax == 0) {
          throw new EmbeddedException(Reason.NO_SPACE, "the disk is full");
        }
      }
      SegmentId id = new SegmentId(nextSegment++);
      // Never the catalog. Each of its syncs covers all that was written before, so it never speaks
      // of records that a loss of power takes.
      boolean isSyncedLater = settings.sync() == Sync.WRITTEN && !topic.equals(CATALOG);
      Lane lane =
          new Lane(
              store,
              new SegmentSpec(
                  id, new PartitionId(topic, 0), baseOffset, epoch, false, isSyncedLater),
              isSyncedLater ? journal : null);
      if (topic.equals(CATALOG)) {
        // A deletion, which frees space, is a record of the catalog.
        lane.allowReserve();
      }
      return lane;
    } finally {
      lock.unlock();
    }
  }

  /// Writes changes of the catalog. Callers change what they keep in memory after it, never before:
  /// on a full disk nothing has changed, and they may try again.
  ///
  /// @return complete when they are on the disk
  /// @throws EmbeddedException NO_SPACE when nothing was written, FAILED
  CompletableFuture<Void> record(List<Event> changes) {
    lock.lock();
    try {
      if (isClosed) {
        // The store would never say that it is on the disk.
        throw new EmbeddedException(Reason.FAILED, "the log is closed");
      }
      if (catalogLane.sizeBytes() > catalogBytesMax) {
        beginCatalogAnew();
      }
      CompletableFuture<Void> written = write(catalogLane, changes);
      changes.forEach(catalog::apply);
      return written;
    } finally {
      lock.unlock();
    }
  }

  /// Everything that is known goes into a new segment; then the old one goes. On a full disk the
  /// old one goes on: it may have room for the deletion that frees some.
  private void beginCatalogAnew() {
    SegmentId old = catalogLane.spec().id();
    Lane next = newLane(CATALOG, 0);
    catalog.apply(new Event.Opened(epoch, nextSegment));
    try {
      var _ = writeAll(next).thenRun(() -> delete(old));
      catalogLane = next;
    } catch (EmbeddedException e) {
      if (e.reason() != Reason.NO_SPACE) {
        throw e;
      }
      // Waits: an opening would replay what it holds behind the old one's later changes.
      Lane.await(store.delete(next.spec().id()).toCompletableFuture());
    }
  }

  private CompletableFuture<Void> writeAll(Lane lane) {
    CompletableFuture<Void> written = write(lane, catalog.snapshot());
    catalogBytesMax = Math.max(CATALOG_BYTES_MAX, 2 * lane.sizeBytes());
    return written;
  }

  /// The stage of the last batch covers all: they are in one segment.
  private CompletableFuture<Void> write(Lane lane, List<Event> changes) {
    CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    events.begin(0);
    long now = System.currentTimeMillis();
    for (Event change : changes) {
      ByteBuffer value = change.encode();
      if (!events.hasRoomFor(value.remaining(), 0)) {
        last = appendEvents(lane);
      }
      events.append(now, null, value);
    }
    return events.isEmpty() ? last : appendEvents(lane);
  }

  private CompletableFuture<Void> appendEvents(Lane lane) {
    int count = events.recordCount();
    CompletableFuture<Void> durable = lane.append(events.build(), count);
    events.begin(0);
    return durable;
  }

  /// Seals a segment, in the background: the catalog knows its end, and an opening that finds it
  /// not sealed does it again.
  void seal(SegmentId segment, long endOffset) {
    var _ = store.seal(segment, endOffset, NO_PRODUCERS);
  }

  long sizeBytes(List<Long> segments) {
    Map<SegmentId, Long> sizes = store.sizes();
    return segments.stream().mapToLong(id -> sizes.getOrDefault(new SegmentId(id), 0L)).sum();
  }

  void delete(SegmentId segment) {
    var _ = store.delete(segment);
  }

  /// Whole records from an offset on.
  ///
  /// @param endOffset end of what may be read there
  /// @param maxBytes bound on what is read; one batch is always
  List<EmbeddedRecord> read(
      long segment, long offset, long endOffset, int maxRecords, int maxBytes) {
    try (LogSlice slice =
        store
            .reads()
            .read(new SegmentId(segment), offset, endOffset, Math.min(maxBytes, READ_BYTES))) {
      List<EmbeddedRecord> records = new ArrayList<>();
      decode(
          slice.asBuffer(),
          cursor -> {
            if (cursor.offset() >= offset && records.size() < maxRecords) {
              ByteBuffer value = cursor.value();
              records.add(new EmbeddedRecord(cursor.offset(), cursor.timestamp(), copy(value)));
            }
          });
      return records;
    } catch (StoreException e) {
      throw of(e);
    } catch (IOException e) {
      // An interrupt, for one: no damage, which a reader would step over.
      throw new EmbeddedException(Reason.FAILED, "reading offset " + offset + ": " + e, -1, e);
    }
  }

  private static ByteBuffer copy(@Nullable ByteBuffer value) {
    return value == null
        ? ByteBuffer.allocate(0)
        : ByteBuffer.allocate(value.remaining()).put(value.duplicate()).flip().asReadOnlyBuffer();
  }

  private interface Visitor {
    void visit(RecordCursor record) throws IOException, StoreException;
  }

  private static void decode(ByteBuffer batches, Visitor visitor)
      throws IOException, StoreException {
    BatchReader reader = new BatchReader(1 << 29);
    int at = batches.position();
    while (at < batches.limit()) {
      RecordCursor cursor = reader.open(batches, at);
      while (cursor.next()) {
        visitor.visit(cursor);
      }
      at += BatchHeader.sizeBytes(batches, at);
    }
  }

  // ---- opening

  private static boolean isCatalog(SegmentSpec spec) {
    return spec.partition().topic().equals(CATALOG);
  }

  private void replay(RecoveredSegment old) throws StoreException {
    Path file = new StoreLayout(store.directory()).log(old.spec().id());
    long offset = old.spec().baseOffset();
    while (offset < old.endOffset()) {
      try (LogSlice slice =
          store.reads().read(old.spec().id(), offset, old.endOffset(), READ_BYTES)) {
        decode(
            slice.asBuffer(),
            record -> {
              ByteBuffer value = record.value();
              if (value == null) {
                throw new IOException("an event without bytes");
              }
              catalog.apply(Event.decode(value, file));
            });
        offset = slice.nextOffset();
      } catch (IOException | InvalidBatchException e) {
        throw new StoreException(
            StoreException.Category.DAMAGED, "the catalog cannot be read: " + e.getMessage(), e);
      }
    }
  }

  /// What the last life left open becomes the end of its topic's chain.
  private List<RecoveredSegment> adopt(List<RecoveredSegment> found) {
    List<RecoveredSegment> toSeal = new ArrayList<>();
    for (RecoveredSegment left : found) {
      SegmentSpec spec = left.spec();
      if (isCatalog(spec)) {
        continue;
      }
      UUID id = spec.partition().topic().value();
      Catalog.Topic topic = catalog.topic(id);
      if (topic == null || left.endOffset() == spec.baseOffset()) {
        continue;
      }
      Catalog.Sealed known = topic.chain.get(spec.baseOffset());
      if (known == null) {
        catalog.apply(
            new Event.SegmentSealed(id, spec.id().value(), spec.baseOffset(), left.endOffset()));
      }
      toSeal.add(left);
    }
    return toSeal;
  }

  static EmbeddedException of(StoreException e) {
    Reason reason =
        switch (e.category()) {
          case LOCKED -> Reason.LOCKED;
          case NO_SPACE -> Reason.NO_SPACE;
          case DAMAGED -> Reason.DAMAGED;
          case WRONG_IDENTITY, UNSUPPORTED_VERSION, FAILED, UNREADABLE, IO -> Reason.FAILED;
        };
    return new EmbeddedException(
        reason, String.valueOf(e.getMessage()), e.readableFrom().orElse(-1), e);
  }
}
