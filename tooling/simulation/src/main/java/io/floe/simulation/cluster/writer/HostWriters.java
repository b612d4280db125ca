package io.floe.simulation.cluster.writer;

import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.TransactionGateRules;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterEvent;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.bug.ClusterBug;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.ClusterNetwork.Payload;
import io.floe.simulation.cluster.host.MetadataLog;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.transit.ParcelShell;
import io.floe.simulation.cluster.transit.RelayShell;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The segment writers of a [SimulatedHost]. Starts each one with the producer state at its base,
/// and passes appends to it.
public final class HostWriters {
  private static final long TABLE_TIMEOUT_NANOS = 20 * World.MILLISECOND;

  /// Small, so that every bound is reached.
  private static final WriterSettings SETTINGS =
      new WriterSettings(
          8,
          3_000,
          4,
          1_000,
          15 * World.MILLISECOND,
          20 * World.MILLISECOND,
          200 * World.MILLISECOND,
          30 * World.MILLISECOND);

  private final SimulatedHost host;
  private final World<ClusterFault> world;
  private final ClusterHistory history;
  private final MetadataLog log;
  private final ClusterStore store;
  public final Map<PartitionId, WriterShell> writers = new TreeMap<>();
  private final Map<SegmentId, WriterShell> writersBySegment = new HashMap<>();
  public final TreeSet<SegmentId> begun = new TreeSet<>();

  /// Partitions to write as soon as the producer table at the end of a segment is here.
  private final Map<SegmentId, PartitionId> awaitedTables = new TreeMap<>();

  private final Map<SimulatedHost, RelayShell> relays = new HashMap<>();

  /// The requests in parcels that are to be relayed, with the nodes of the cluster.
  private final IdentityHashMap<SimulatedHost.Request, List<SimulatedHost>> relayed =
      new IdentityHashMap<>();

  HostRolls rolls;
  private @Nullable ParcelShell<SimulatedHost.Request> parcels;

  public HostWriters(SimulatedHost host) {
    this.host = host;
    rolls = new HostRolls(host);
    world = host.world;
    history = host.history;
    log = host.log;
    store = host.store;
  }

  /// The process ends.
  public void clear() {
    writers.clear();
    writersBySegment.clear();
    begun.clear();
    awaitedTables.clear();
    parcels = null;
    relays.clear();
    relayed.clear();
    rolls = new HostRolls(host);
  }

  public @Nullable WriterShell writerOf(SegmentId segment) {
    return writersBySegment.get(segment);
  }

  private void register(WriterShell writer) {
    WriterShell before = writers.put(writer.partition, writer);
    if (before != null) {
      writersBySegment.remove(before.segment.id());
    }
    writersBySegment.put(writer.segment.id(), writer);
  }

  private WriterSettings settings() {
    return host.hasProductionSettings() ? WriterSettings.DEFAULT : SETTINGS;
  }

  /// Not before the producer table is synced: the store drops it, and nobody can go on.
  public boolean goOnAfterFailure() {
    for (WriterShell writer : writers.values()) {
      ReplicaFile file = store.file(writer.segment.id());
      if (writer.isLive()
          && file != null
          && file.isTableSynced
          && file.batches.size() > file.synced) {
        store.kill();
        file.cut(file.synced);
        writer.resume(
            resumed(writer.record, file.endOffset(), file.tableAt(file.endOffset()).encode()));
        host.replicas.remove(writer.segment.id());
        return true;
      }
    }
    return false;
  }

  /// What no writer must do: go on with a segment.
  WriterCore resumed(SegmentRecord segment, long endOffset, byte[] table) {
    return new WriterCore(
        SimulatedHost.changed(segment, segment.id(), endOffset),
        ProducerState.decode(table),
        settings(),
        this::trace);
  }

  private void trace(
      SegmentId segment, Object action, WriterState from, WriterState to, String reason) {
    world.tell(
        () ->
            host
                + ": writer of "
                + segment
                + " "
                + from
                + " → "
                + to
                + " by "
                + action
                + ", "
                + reason);
  }

  public void applyOpen(PartitionId pid, SegmentRecord segment) {
    if (segment.writer().equals(host.writerId())) {
      if (begun.add(segment.id())) {
        beginWriting(pid, segment);
      }
    } else if (host.bug == ClusterBug.SEGMENT_RESUMED_AFTER_RESTART
        && segment.writer().node().equals(host.nodeId())
        && begun.add(segment.id())) {
      resumeWriting(pid, segment, SegmentDescription.of(pid, segment));
    }
  }

  private void resumeWriting(
      PartitionId pid, SegmentRecord segment, SegmentDescription description) {
    ReplicaFile file = store.create(description);
    if (file.table != null) {
      WriterCore core = resumed(segment, file.endOffset(), file.tableAt(file.endOffset()).encode());
      host.replicas.remove(segment.id());
      register(new WriterShell(host, pid, segment, core));
    }
  }

  public void stopWriter(SegmentId segment) {
    WriterShell writer = writerOf(segment);
    if (writer != null && writer.isLive()) {
      writer.step(new WriterEvent.Fenced());
    }
  }

  /// The table at a segment's base, if a copy on this node holds what is below it.
  public byte @Nullable [] localTable(SegmentDescription segment) {
    PartitionRecord partition = host.metadata().partition(segment.partition());
    if (partition == null) {
      return null;
    }
    if (segment.baseOffset() == 0) {
      return new ProducerState().encode();
    }
    long startOffset = history.startOffset(segment.partition());
    if (segment.baseOffset() < startOffset) {
      return null; // A recovery may have lost what came before, so only a replica has the table.
    }
    boolean isFirst = partition.chain().get(0).id().equals(segment.id());
    StoredProducers atStart = partition.producersAtStart();
    if (atStart != null && isFirst) {
      return atStart.bytes();
    }
    if (isFirst
        && (partition.afterGaps(0) == segment.baseOffset()
            || startOffset == segment.baseOffset())) {
      return passedOver(new ProducerState(), segment.baseOffset()); // All before it was given up.
    }
    for (SegmentRecord before : partition.chain()) {
      if (before.state() instanceof SegmentState.Sealed sealed
          && partition.afterGaps(sealed.endOffset()) == segment.baseOffset()) {
        ReplicaFile file = store.file(before.id());
        boolean isWhole =
            file != null
                && file.table != null
                && file.bad.isEmpty()
                && file.digestOf(file.countTo(sealed.endOffset())) == sealed.digest();
        return isWhole
            ? passedOver(
                host.bugs.tableAt(Objects.requireNonNull(file), sealed.endOffset()),
                segment.baseOffset())
            : null;
      }
    }
    return null;
  }

  private static byte[] passedOver(ProducerState table, long toOffset) {
    table.passOver(toOffset);
    table.beginSegment();
    return table.encode();
  }

  void beginWriting(PartitionId pid, SegmentRecord segment) {
    WriterShell before = writers.get(pid);
    if (before != null && before.isLive()) {
      before.whenEnded(() -> isToBeWritten(pid, segment), () -> beginWriting(pid, segment));
      return;
    }
    if (before != null
        && before.core.state() == WriterState.SEALED
        && before.core.endOffset() == segment.baseOffset()
        && before.record.writer().equals(segment.writer())
        && before.record.epoch() == segment.epoch()) {
      WriterCore successor = before.core.successor(segment);
      write(pid, segment, successor, successor.encodeProducers());
      return;
    }
    byte[] table = localTable(SegmentDescription.of(pid, segment));
    if (table == null) {
      fetchTable(pid, segment);
    } else {
      writeAfter(pid, segment, table);
    }
  }

  /// Asks those who have all of the segment before, one after the other, until one answers.
  private void fetchTable(PartitionId pid, SegmentRecord segment) {
    PartitionRecord partition = host.metadata().partition(pid);
    int index = partition == null ? -1 : partition.indexOf(segment.id());
    if (partition == null
        || index < 1
        || !(partition.chain().get(index - 1).state() instanceof SegmentState.Sealed sealed)) {
      return;
    }
    SegmentId before = partition.chain().get(index - 1).id();
    awaitedTables.put(before, pid);
    world.count(ClusterFault.TABLE_FETCHED);
    host.send(
        sealed.replicas().get(world.below(sealed.replicas().size())).node().value(),
        new ReplicationMessage.FetchTable(SimulatedHost.TABLE_AT_END, before),
        Payload.NONE);
    world.after(
        TABLE_TIMEOUT_NANOS,
        host.inThisLife(
            () -> {
              // A later segment may wait for the same table by now.
              PartitionRecord now = host.metadata().partition(pid);
              if (awaitedTables.remove(before, pid)
                  && now != null
                  && isToBeWritten(pid, now.last())) {
                beginWriting(pid, now.last());
              }
            }));
  }

  public void tableArrived(SegmentId before, ProducerState table) {
    PartitionId pid = awaitedTables.remove(before);
    PartitionRecord partition = pid == null ? null : host.metadata().partition(pid);
    // The answer may be for an earlier segment than the one that is open by now.
    if (pid != null
        && partition != null
        && partition.afterGaps(table.endOffset()) == partition.last().baseOffset()
        && isToBeWritten(pid, partition.last())) {
      writeAfter(pid, partition.last(), passedOver(table, partition.last().baseOffset()));
    }
  }

  /// Whether a segment still waits for its writer here.
  private boolean isToBeWritten(PartitionId pid, SegmentRecord segment) {
    PartitionRecord partition = host.metadata().partition(pid);
    return partition != null
        && partition.last().equals(segment)
        && segment.state() instanceof SegmentState.Open
        && segment.writer().equals(host.writerId())
        && writerOf(segment.id()) == null;
  }

  private void writeAfter(PartitionId pid, SegmentRecord segment, byte[] tableAtBase) {
    byte[] table = host.bugs.asBug(tableAtBase, segment.baseOffset());
    ProducerState decoded = ProducerState.decode(table);
    TransactionGateRules rules =
        host.transactions == null ? TransactionGateRules.SAFE : host.transactions.rules.gate();
    WriterCore core =
        new WriterCore(host.bugs.asBug(segment), decoded, settings(), this::trace, rules);
    write(pid, segment, core, table);
  }

  private void write(PartitionId pid, SegmentRecord segment, WriterCore core, byte[] table) {
    SegmentDescription description = SegmentDescription.of(pid, segment);
    WriterShell before = writers.get(pid);
    world.tell(() -> host + ": writes " + segment);
    history.trace.writes(host.id, segment.id());
    history.tableLoaded(description, table);
    ReplicaFile file = store.create(description);
    store.putTable(file, table);
    boolean wasFenced = host.replicas.containsKey(segment.id());
    WriterShell writer = new WriterShell(host, pid, segment, core);
    register(writer);
    if (host.bug == ClusterBug.HIGH_WATERMARK_GOES_BACK && segment.baseOffset() > 0) {
      writer.advanceHighWatermark(segment.baseOffset() - 1);
    }
    if (wasFenced) {
      writer.step(new WriterEvent.Fenced()); // The fence came before OPEN.
    }
    host.sessions.keySet().forEach(peer -> writer.session(peer, true));
    if (before != null) {
      List<SimulatedHost.Request> waiting = List.copyOf(before.handedOver);
      before.handedOver.clear();
      waiting.forEach(writer::request);
    }
  }

  /// Takes a batch to append.
  public void append(PartitionId pid, SimulatedHost.Request request) {
    boolean isOfClient =
        request.role() instanceof AppendRole.Plain
            || request.role() instanceof AppendRole.InTransaction;
    if (host.transit != null && isOfClient) {
      parcels().send(pid, request, request.content(), request.batch().sizeBytes());
    } else {
      appendNow(pid, request);
    }
  }

  /// Takes a batch of a producer that names its rack, in a run with transit.
  public void relay(PartitionId pid, SimulatedHost.Request request, List<SimulatedHost> nodes) {
    relayed.put(request, nodes);
    append(pid, request);
  }

  public void appendRelayed(
      PartitionId pid, SimulatedHost.Request request, ParcelShell.Passage passage) {
    parcels().relayed(request, passage);
    appendNow(pid, request);
  }

  /// Of this process, in a run with transit.
  public ParcelShell<SimulatedHost.Request> parcels() {
    if (parcels == null) {
      parcels = new ParcelShell<>(world, Objects.requireNonNull(host.transit), new ParcelHost());
    }
    return parcels;
  }

  private final class ParcelHost implements ParcelShell.Host<SimulatedHost.Request> {
    private final long life = host.life();

    @Override
    public NodeId id() {
      return host.nodeId();
    }

    @Override
    public Runnable event(Runnable action) {
      return host.inLife(life, action);
    }

    @Override
    public void append(PartitionId partition, SimulatedHost.Request request) {
      List<SimulatedHost> nodes = relayed.remove(request);
      PartitionRecord record = host.metadata().partition(partition);
      SegmentRecord last = record == null ? null : record.last();
      if (nodes == null
          || last == null
          || !(last.state() instanceof SegmentState.Open)
          || last.writer().node().equals(host.nodeId())) {
        appendNow(partition, request);
        return;
      }
      relays
          .computeIfAbsent(
              nodes.get(last.writer().node().value() - 1),
              writer -> new RelayShell(host, writer, Objects.requireNonNull(host.transit)))
          .add(partition, request, parcels().passageOf(request), last.epoch());
    }
  }

  private void appendNow(PartitionId pid, SimulatedHost.Request request) {
    WriterShell writer = writers.get(pid);
    if (writer == null) {
      world.count(ClusterFault.APPEND_TO_NO_WRITER);
      request.onAnswer().accept(new SimulatedHost.Answer.Refused(AppendRefusal.NOT_WRITER));
      return;
    }
    writer.request(request);
    if (!writer.handedOver.isEmpty() && writers.get(pid) == writer) {
      // Sealed, and another node goes on.
      world.count(ClusterFault.APPEND_TO_NO_WRITER);
      List<SimulatedHost.Request> waiting = List.copyOf(writer.handedOver);
      writer.handedOver.clear();
      waiting.forEach(
          each ->
              each.onAnswer().accept(new SimulatedHost.Answer.Refused(AppendRefusal.NOT_WRITER)));
    }
  }

  /// A writer appends to what the metadata has opened, never to what it is about to open.
  void checkHeardOf(SegmentDescription segment) {
    ClusterHistory.check(
        segment.id().value() < log.newest().nextSegmentId(),
        "I2 OneWriter",
        "segment %s is written before it was opened",
        segment.id());
  }
}
