package io.floe.simulation;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.consensus.replication.core.lifecycle.RollCoordinator;
import io.floe.consensus.replication.core.lifecycle.RollLimits;
import io.floe.consensus.replication.core.lifecycle.RollPolicy;
import io.floe.consensus.replication.core.lifecycle.WriterRules;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.SimulatedDisk.SegmentFile;
import io.floe.simulation.SimulatedDisk.StoredBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A node that writes one partition: the simulator's shell of [WriterCore]. It carries effects out,
/// feeds back what the disk and the metadata say, and after each crash seals what it finds and
/// opens the next segment.
final class SimulatedNode implements SimulatedDisk.Listener {
  static final NodeId ID = new NodeId(0);
  private static final StoreIncarnation STORE = new StoreIncarnation(7);

  /// Small, so that every bound is reached.
  static final WriterSettings SETTINGS = new WriterSettings(8, 2_000, 4, 1_000);

  /// Rolls are drawn here, so no limit applies.
  private static final PartitionSettings UNLIMITED =
      new PartitionSettings(Integer.MAX_VALUE, Duration.ofDays(1).toMillis());

  final World<Fault> world;
  private final PartitionId partition;
  final SimulatedMetadata metadata;
  final SimulatedDisk disk;
  final History history;
  final @Nullable PlantedBug bug;

  private final NodeWriterEffects effects;
  final TreeMap<Long, Request> requests = new TreeMap<>();
  final List<Long> handedOver = new ArrayList<>();
  private long nextToken = 1;

  /// Counts starts and crashes: what was begun in another life is none of this one's.
  private long life;

  private long process;
  private boolean isUp;
  private @Nullable WriterCore writer;
  private @Nullable RollCoordinator rolls;
  WriterEffects.@Nullable HaltReason halted;
  private @Nullable SegmentId lastOpened;
  long highWatermark;

  /// What a producer asks for.
  ///
  /// @param isRetry whether it sent the batch before
  record Request(long content, BatchInfo batch, boolean isRetry, Consumer<Answer> onAnswer) {}

  /// What it hears.
  sealed interface Answer {
    record Acked(long baseOffset) implements Answer {}

    record Refused(AppendRefusal reason) implements Answer {}

    record Unknown() implements Answer {}
  }

  SimulatedNode(
      World<Fault> world,
      PartitionId partition,
      SimulatedMetadata metadata,
      SimulatedDisk disk,
      History history,
      @Nullable PlantedBug bug) {
    this.world = world;
    this.partition = partition;
    this.metadata = metadata;
    this.disk = disk;
    this.history = history;
    this.bug = bug;
    effects = new NodeWriterEffects(this);
    disk.listen(this);
  }

  static NodeRecord record(long process) {
    return new NodeRecord(ID, STORE, new ProcessIncarnation(process), "node", 9092, null);
  }

  NodeRecord self() {
    return record(process);
  }

  SegmentRecord last() {
    PartitionRecord record = Objects.requireNonNull(metadata.state().partition(partition));
    return record.last();
  }

  WriterCore writer() {
    return Objects.requireNonNull(writer);
  }

  RollCoordinator rolls() {
    return Objects.requireNonNull(rolls);
  }

  void run(WriterCore core) {
    NodeRolls shell = new NodeRolls(this, core);
    RollPolicy policy = new RollPolicy(UNLIMITED, RollLimits.DEFAULT, WriterRules.SAFE);
    writer = core;
    rolls = new RollCoordinator(partition, core, policy, WriterRules.SAFE, shell, shell);
  }

  long life() {
    return life;
  }

  /// Whether producers can connect.
  boolean isListening() {
    return writer != null;
  }

  boolean isOpen() {
    return writer != null && writer.state() == WriterState.OPEN;
  }

  long highWatermark() {
    return highWatermark;
  }

  /// Where readers are let.
  long readableEnd() {
    return bug == PlantedBug.READS_EXPOSED_TO_THE_END && writer != null
        ? writer.endOffset()
        : highWatermark;
  }

  void start() {
    life++;
    process++;
    isUp = true;
    world.tell(() -> "node: process " + process + " starts");
    register();
  }

  void crash() {
    if (!isUp) {
      return;
    }
    world.count(isListening() ? Fault.CRASH : Fault.CRASH_DURING_START);
    world.tell(() -> "node: crash of " + writer);
    life++;
    isUp = false;
    writer = null;
    halted = null;
    requests.clear();
    handedOver.clear();
    disk.crash();
    world.soon(10 * World.MILLISECOND, this::start);
  }

  /// Runs later, unless the node has crashed meanwhile.
  Runnable inThisLife(Runnable action) {
    long begun = life;
    return () -> {
      if (begun == life) {
        action.run();
      }
    };
  }

  void submit(MetadataCommand command, Consumer<@Nullable Decision> onOutcome) {
    long begun = life;
    metadata.submit(
        command,
        decision -> {
          if (begun == life) {
            onOutcome.accept(decision);
          }
        });
  }

  private void register() {
    submit(
        new MetadataCommand.RegisterNode(self()),
        decision -> {
          if (decision instanceof Decision.Accepted) {
            takeOver();
          } else {
            register();
          }
        });
  }

  /// Seals the last segment if it is another process's, or was ended; opens it if it is ours.
  private void takeOver() {
    SegmentRecord last = last();
    boolean isOurs =
        last.state() instanceof SegmentState.Open
            && last.writer().equals(self().writer())
            && !last.id().equals(lastOpened);
    if (isOurs) {
      open(last);
      return;
    }
    long endOffset = disk.recover(last.id(), last.baseOffset());
    if (bug == PlantedBug.SEGMENT_RESUMED_AFTER_RESTART && disk.file(last.id()) != null) {
      run(
          new WriterCore(
              withBase(last, endOffset),
              disk.tableAt(last.id(), endOffset),
              SETTINGS,
              this::trace));
      return;
    }
    submit(
        new MetadataCommand.BeginSeal(partition, last.id(), ID), _ -> seal(last.id(), endOffset));
  }

  private void seal(SegmentId segment, long endOffset) {
    SegmentRecord last = last();
    if (last.id().equals(segment) && last.state() instanceof SegmentState.Sealing sealing) {
      submit(
          new MetadataCommand.SealAndOpen(List.of(item(last, sealing.attempt(), endOffset))),
          _ -> takeOver());
    } else {
      takeOver();
    }
  }

  private SealAndOpenItem item(SegmentRecord segment, long attempt, long endOffset) {
    return new SealAndOpenItem(
        partition,
        segment.id(),
        attempt,
        endOffset,
        0,
        false,
        segment.replicas(),
        false,
        self().writer(),
        List.of(self().replica()),
        1);
  }

  static SegmentRecord withBase(SegmentRecord segment, long baseOffset) {
    return changed(segment, segment.id(), segment.epoch(), baseOffset);
  }

  static SegmentRecord changed(SegmentRecord segment, SegmentId id, int epoch, long baseOffset) {
    return new SegmentRecord(
        id,
        epoch,
        baseOffset,
        segment.writer(),
        segment.replicas(),
        segment.ackQuorum(),
        new SegmentState.Open());
  }

  private void open(SegmentRecord segment) {
    ProducerState table = tableAtBase(segment);
    if (bug == PlantedBug.PRODUCER_STATE_MISSING && segment.baseOffset() > 0) {
      table = new ProducerState();
      table.replay(
          new BatchInfo(
              BatchHeader.SIZE_BYTES,
              (int) segment.baseOffset(),
              0,
              BatchHeader.NO_PRODUCER_ID,
              (short) -1,
              -1),
          0);
    }
    SegmentRecord opened =
        bug == PlantedBug.EPOCH_KEPT_BY_A_NEW_PROCESS && segment.epoch() > 1
            ? changed(segment, segment.id(), segment.epoch() - 1, segment.baseOffset())
            : segment;
    byte[] stored = table.encode();
    begin(new WriterCore(opened, table, SETTINGS, this::trace), stored);
  }

  /// From the footer of the segment before it, or replayed when a crash came before the footer.
  private ProducerState tableAtBase(SegmentRecord segment) {
    PartitionRecord record = Objects.requireNonNull(metadata.state().partition(partition));
    if (record.chain().size() == 1) {
      return new ProducerState();
    }
    SegmentRecord before = record.chain().get(record.chain().size() - 2);
    disk.seal(before.id(), segment.baseOffset());
    return disk.tableAt(before.id(), segment.baseOffset());
  }

  void begin(WriterCore newWriter, byte[] table) {
    SegmentRecord segment = newWriter.segment();
    world.tell(() -> "node: opens " + segment);
    history.tableLoaded(table, segment.baseOffset(), metadata.state(), disk);
    disk.open(segment.id(), segment.baseOffset(), table);
    run(newWriter);
    halted = null;
    lastOpened = segment.id();
    boolean goesBack = bug == PlantedBug.HIGH_WATERMARK_GOES_BACK && segment.baseOffset() > 0;
    publish(goesBack ? segment.baseOffset() - 1 : segment.baseOffset());
  }

  void publish(long newHighWatermark) {
    highWatermark = newHighWatermark;
    SegmentFile file = Objects.requireNonNull(disk.file(writer().segment().id()));
    history.published(newHighWatermark, file.durableEnd());
  }

  /// Takes a request, unless nobody can connect.
  boolean receive(Request request) {
    if (!isListening()) {
      return false;
    }
    long token = nextToken++;
    requests.put(token, request);
    BatchInfo batch = request.batch();
    if (bug == PlantedBug.DEDUPE_WINDOW_LOST && request.isRetry()) {
      batch =
          new BatchInfo(
              batch.sizeBytes(),
              batch.recordCount(),
              0,
              BatchHeader.NO_PRODUCER_ID,
              (short) -1,
              -1);
    }
    if (bug == PlantedBug.DUPLICATE_ACKED_BEFORE_COMMIT && ackEarly(request)) {
      return true;
    }
    WriterState state = writer().state();
    if (state == WriterState.DRAINING || state == WriterState.PROPOSED) {
      world.count(Fault.APPEND_DURING_ROLL);
    }
    if (world.strikes(60)) {
      world.count(Fault.DISK_FULL);
      step(new WriterEvent.AppendWithoutSpace(token, batch));
    } else {
      step(new WriterEvent.Append(token, batch));
    }
    return true;
  }

  private boolean ackEarly(Request request) {
    SegmentFile file = Objects.requireNonNull(disk.file(writer().segment().id()));
    for (StoredBatch stored : file.batches) {
      if (stored.content() == request.content() && stored.endOffset() > highWatermark) {
        ack(request, stored.baseOffset());
        return true;
      }
    }
    return false;
  }

  /// Whether a roll was begun.
  void roll() {
    if (isOpen()) {
      world.count(Fault.ROLL);
      rolls().rollRequested("drawn", null, null);
    }
  }

  /// Someone else begins to seal the open segment; the writer hears of it later.
  void fenceByAnother() {
    if (isOpen()) {
      world.count(Fault.FENCED_BY_ANOTHER);
      SegmentId segment = last().id();
      metadata.run(new MetadataCommand.BeginSeal(partition, segment, ID));
      world.soon(
          5 * World.MILLISECOND,
          inThisLife(
              () -> {
                if (writer != null && writer.segment().id().equals(segment)) {
                  step(new WriterEvent.Fenced());
                }
              }));
    }
  }

  @Override
  public void onDurable(SegmentId segment, long endOffset) {
    if (writer != null) {
      step(new WriterEvent.DurableEnd(segment, 0, endOffset));
    }
  }

  @Override
  public void onFailed() {
    if (bug == PlantedBug.OFFSET_REASSIGNED_AFTER_FAILURE && isOpen()) {
      SegmentRecord segment = writer().segment();
      disk.goOnAfterFailure();
      long end = Objects.requireNonNull(disk.file(segment.id())).durableEnd();
      run(
          new WriterCore(
              withBase(segment, end), disk.tableAt(segment.id(), end), SETTINGS, this::trace));
      return;
    }
    if (writer != null) {
      step(new WriterEvent.StoreFailed());
    }
    world.soon(5 * World.MILLISECOND, inThisLife(this::crash));
  }

  void step(WriterEvent event) {
    world.tell(() -> "writer: " + event);
    writer().step(event, effects);
    if (halted == WriterEffects.HaltReason.FENCED) {
      halted = null;
      settle();
    }
  }

  /// Waits until nothing is on its way to the disk, then seals what is there.
  private void settle() {
    if (disk.hasFailed()) {
      return; // A restart follows.
    }
    if (disk.isQuiet()) {
      takeOver();
    } else {
      world.soon(World.MILLISECOND, inThisLife(this::settle));
    }
  }

  boolean isProposed(WriterCore proposer) {
    return proposer.equals(writer) && proposer.state() == WriterState.PROPOSED;
  }

  void giveHandedOver() {
    List<Long> tokens = List.copyOf(handedOver);
    handedOver.clear();
    for (long token : tokens) {
      step(new WriterEvent.Append(token, request(token).batch()));
    }
  }

  Request request(long token) {
    return Objects.requireNonNull(requests.get(token));
  }

  void ack(Request request, long answered) {
    long baseOffset =
        answered == WriterEffects.FORGOTTEN_OFFSET ? placeOf(request.content()) : answered;
    long endOffset = baseOffset + request.batch().recordCount();
    history.acked(request.content(), baseOffset, endOffset, synced(baseOffset));
    request.onAnswer().accept(new Answer.Acked(baseOffset));
  }

  /// What the disk holds at an offset, if it is synced.
  private @Nullable StoredBatch synced(long baseOffset) {
    return synced(batch -> batch.baseOffset() == baseOffset);
  }

  /// Where the log has a content, if it is synced; -1 otherwise.
  private long placeOf(long content) {
    StoredBatch stored = synced(batch -> batch.content() == content);
    return stored == null ? -1 : stored.baseOffset();
  }

  private @Nullable StoredBatch synced(Predicate<StoredBatch> isWanted) {
    for (SegmentRecord segment :
        Objects.requireNonNull(metadata.state().partition(partition)).chain()) {
      SegmentFile file = disk.file(segment.id());
      if (file != null) {
        for (StoredBatch batch : file.batches.subList(0, file.syncedCount)) {
          if (isWanted.test(batch)) {
            return batch;
          }
        }
      }
    }
    return null;
  }

  void trace(SegmentId segment, Object action, WriterState from, WriterState to, String reason) {
    world.tell(
        () -> "writer of " + segment + ": " + from + " → " + to + " by " + action + ", " + reason);
  }
}
