package io.floe.simulation.cluster.history;

import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataEvent.SealBegun;
import io.floe.consensus.metadata.core.MetadataEvent.SealedAndOpened;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Writes what is done with one partition, the first of the topic, as the NDJSON trace of
/// `spec/README.md`, in the order in which it happens. It hears of what disks, cores and the
/// metadata do; the little that it remembers serves to say it in the words of the specification:
/// what a crash left, what a write was for, what was said before.
///
/// It explains nothing away: a line is written where something happened, whether or not that may
/// be. Without a sink it does nothing. Thread-safety: none.
public final class SegmentTraceWriter {
  private final @Nullable Consumer<String> sink;
  private @Nullable PartitionId traced;

  /// Segments in the order in which they were opened.
  private final List<SegmentId> order = new ArrayList<>();

  private final Map<SegmentId, Written> segments = new TreeMap<>();
  private final Map<Integer, Site> sites = new TreeMap<>();

  /// What was written of a segment.
  private static final class Written {
    private final long base;
    private long assignedEnd;
    private boolean isProposed;
    private final Map<Long, Long> decidedEnds = new TreeMap<>();

    private Written(long base) {
      this.base = base;
      assignedEnd = base;
    }
  }

  /// A node. The specification counts its processes and stores from 1.
  private static final class Site {
    private int process = 1;
    private int store = 1;
    private ReplicaId replica;
    private int appliedCount;
    private final Map<SegmentId, Copy> copies = new TreeMap<>();
    private final Map<String, Integer> processes = new TreeMap<>();
    private final Map<String, Integer> stores = new TreeMap<>();
    private final Map<SegmentId, ReplicaStart> recovered = new TreeMap<>();

    private Site(ReplicaId replica) {
      this.replica = replica;
    }
  }

  /// A copy, as the trace has it.
  private static final class Copy {
    private long accepted;
    private long synced;

    /// The attempt whose recovery writes it takes, 0 for none.
    private long recovering;

    /// SEALED is applied; and its footer, or its deletion, is still to come.
    private boolean isClosed;

    private boolean isUnfinished;

    /// Base offsets of batches that a fault made unreadable.
    private final TreeSet<Long> flipped = new TreeSet<>();

    private Copy(long base) {
      accepted = base;
      synced = base;
    }

    private void holds(long end) {
      accepted = end;
      synced = end;
    }
  }

  /// @param sink hears each line, without its end; null when nobody wants a trace
  public SegmentTraceWriter(@Nullable Consumer<String> sink) {
    this.sink = sink;
  }

  // ---- metadata

  void metadataChanged(MetadataEvent event, MetadataState after) {
    switch (event) {
      case MetadataEvent.TopicCreated created -> {
        if (sink != null && traced == null) {
          traced = new PartitionId(created.id(), 0);
          founded(created.segments().getFirst());
        }
      }
      case MetadataEvent.SegmentSealsBegun begun -> {
        for (SealBegun item : begun.begun()) {
          if (isTraced(item.segment())) {
            line("BEGIN_SEAL", begun.sealer(), item.segment(), number("attempt", item.attempt()));
          }
        }
      }
      case MetadataEvent.ReplicaReplaced replaced -> {
        if (isTraced(replaced.segment())) {
          replaced(replaced, after);
        }
      }
      default -> {}
    }
  }

  private void founded(SegmentRecord first) {
    open(first.id(), first.baseOffset());
    write(
        "{\"format\":\"floe-segment-trace/1\",\"segment\":\""
            + first.id()
            + "\""
            + number("base", first.baseOffset())
            + text("writer", first.writer().node())
            + nodes("replicas", first.replicas())
            + "}");
  }

  private void open(SegmentId segment, long base) {
    order.add(segment);
    segments.put(segment, new Written(base));
  }

  /// A seal is committed.
  ///
  /// @param attempt of its proposer, 0 for a planned roll
  void sealed(SealedAndOpened item, long attempt) {
    if (!isTraced(item.segment())) {
      return;
    }
    SegmentState.Sealed sealed = item.sealed();
    SegmentRecord next = item.next();
    open(next.id(), next.baseOffset());
    line(
        "SEAL_AND_OPEN",
        next.writer().node(),
        item.segment(),
        number("attempt", attempt)
            + number("end", sealed.endOffset())
            + nodes("final", sealed.replicas())
            + text("next", next.id())
            + text("writer", next.writer().node())
            + process(next)
            + nodes("replicas", next.replicas())
            + stores(next.replicas()));
  }

  /// The process that is to write, where it is not the present one of its node.
  private String process(SegmentRecord next) {
    NodeId node = next.writer().node();
    for (ReplicaId replica : next.replicas()) {
      if (replica.node().equals(node)) {
        Site site = site(node.value());
        Integer number = site.processes.get(replica + " " + next.writer().incarnation());
        return number == null || number == site.process ? "" : number("process", number);
      }
    }
    return "";
  }

  /// Stores that are not the present ones of their nodes.
  private String stores(List<ReplicaId> replicas) {
    String old =
        replicas.stream()
            .filter(replica -> storeOf(replica) != site(replica.node().value()).store)
            .map(replica -> "\"" + replica.node() + "\":" + storeOf(replica))
            .collect(Collectors.joining(","));
    return old.isEmpty() ? "" : ",\"stores\":{" + old + "}";
  }

  private int storeOf(ReplicaId replica) {
    Site site = site(replica.node().value());
    return site.stores.getOrDefault(replica.toString(), site.store);
  }

  private void replaced(MetadataEvent.ReplicaReplaced event, MetadataState after) {
    PartitionRecord partition = after.partition(event.partition());
    ReplicaId added = event.added();
    ReplicaId removed = event.removed();
    ReplicaId who = added == null ? removed : added;
    if (partition == null || who == null) {
      return;
    }
    SegmentRecord segment = partition.chain().get(partition.indexOf(event.segment()));
    if (segment.state() instanceof SegmentState.Sealed sealed) {
      line(
          "REPLACE_REPLICA",
          who.node(),
          event.segment(),
          (removed == null ? "" : text("removed", removed.node()))
              + (added == null ? "" : text("added", added.node()) + stores(List.of(added)))
              + nodes("final", sealed.replicas()));
    }
  }

  /// A node has applied that the partition's last segment is `last`.
  public void applied(int node, PartitionId partition, SegmentId last) {
    if (!partition.equals(traced)) {
      return;
    }
    Site site = site(node);
    while (site.appliedCount <= order.indexOf(last)) {
      SegmentId next = order.get(site.appliedCount++);
      line("APPLY", node, next, "");
      if (site.appliedCount > 1) {
        Copy closed = copy(node, order.get(site.appliedCount - 2));
        closed.isUnfinished |= !closed.isClosed;
        closed.isClosed = true;
      }
    }
  }

  // ---- writers and readers

  public void writes(int node, SegmentId segment) {
    if (isTraced(segment)) {
      line("START", node, segment, "");
    }
  }

  void assigned(NodeId node, SegmentId segment, StoredBatch batch) {
    if (isTraced(segment)) {
      written(segment).assignedEnd = batch.endOffset();
      line(
          "APPEND",
          node,
          segment,
          text("producer", batch.info().producerId() + "/" + batch.info().producerEpoch())
              + number("sequence", batch.info().baseSequence())
              + number("base", batch.baseOffset())
              + end(batch.endOffset()));
    }
  }

  public void highWatermark(SegmentDescription segment, long end) {
    if (isTraced(segment.id())) {
      line("ADVANCE_HW", segment.writer().node(), segment.id(), end(end));
    }
  }

  /// A roll is proposed, perhaps again.
  void proposed(SegmentDescription segment) {
    if (isTraced(segment.id()) && !written(segment.id()).isProposed) {
      Written written = written(segment.id());
      written.isProposed = true;
      line("PROPOSE_ROLL", segment.writer().node(), segment.id(), end(written.assignedEnd));
    }
  }

  public void served(int node, SegmentId segment, long end) {
    if (isTraced(segment)) {
      line("READ", node, segment, end(end));
    }
  }

  // ---- copies

  /// A copy took a batch of the writer.
  public void accepted(int node, SegmentId segment, long end) {
    if (isTraced(segment)) {
      copy(node, segment).accepted = end;
      line("ACCEPT", node, segment, end(end));
    }
  }

  /// What follows is written for a sealer.
  void recovers(ReplicaId replica, SegmentId segment, long attempt) {
    if (isTraced(segment)) {
      copy(replica.node().value(), segment).recovering = attempt;
    }
  }

  /// A file is synced to its end. The writes of a repair have no line but the last: COPY.
  public void synced(int node, ReplicaFile file) {
    SegmentId segment = file.segment.id();
    long end = file.syncedEnd();
    if (!isTraced(segment) || end <= copy(node, segment).synced) {
      return;
    }
    Copy copy = copy(node, segment);
    if (end <= copy.accepted && (!copy.isClosed || copy.isUnfinished)) {
      copy.synced = end;
      line("SYNC", node, segment, end(end));
    } else if (end > copy.accepted && copy.recovering > 0 && !copy.isClosed) {
      recovered(node, segment, copy.recovering, end);
    }
  }

  /// A copy tells a sealer that it is complete.
  void complete(int node, SegmentId segment, long attempt) {
    if (isTraced(segment) && !copy(node, segment).isClosed) {
      recovered(node, segment, attempt, decidedEnd(segment, attempt));
    }
  }

  private void recovered(int node, SegmentId segment, long attempt, long to) {
    long end = Math.min(to, decidedEnd(segment, attempt));
    Copy copy = copy(node, segment);
    copy.holds(Math.max(copy.synced, end));
    line("RECOVER", node, segment, number("attempt", attempt) + end(end));
  }

  private long decidedEnd(SegmentId segment, long attempt) {
    return written(segment).decidedEnds.getOrDefault(attempt, Long.MAX_VALUE);
  }

  /// A copy tells its tail.
  void fenced(ReplicaId replica, SegmentId segment, long attempt, long end) {
    if (isTraced(segment)) {
      copy(replica.node().value(), segment).holds(end);
      line("FENCE", replica.node(), segment, number("attempt", attempt) + end(end));
    }
  }

  /// A sealer found the end.
  ///
  /// @param answered whose answers it had
  public void decided(
      NodeId node, SegmentId segment, long attempt, long end, List<ReplicaId> answered) {
    if (isTraced(segment)) {
      written(segment).decidedEnds.put(attempt, end);
      line(
          "DECIDE", node, segment, number("attempt", attempt) + end(end) + nodes("from", answered));
    }
  }

  /// A copy has its footer.
  public void finished(int node, SegmentId segment, long end) {
    if (isTraced(segment)) {
      copy(node, segment).holds(end);
      closed(node, segment);
    }
  }

  /// A file is deleted: what SEALED asked for, or not asked for.
  void deleted(int node, SegmentId segment) {
    if (isTraced(segment) && copy(node, segment).isClosed) {
      closed(node, segment);
    }
  }

  private void closed(int node, SegmentId segment) {
    if (copy(node, segment).isUnfinished) {
      copy(node, segment).isUnfinished = false;
      line("CLOSE", node, segment, "");
    }
  }

  /// A sealed copy was copied whole.
  public void copied(int node, SegmentId segment, long end) {
    if (isTraced(segment)) {
      Copy copy = copy(node, segment);
      copy.holds(end);
      copy.isUnfinished = false;
      copy.flipped.clear();
      line("COPY", node, segment, "");
    }
  }

  // ---- faults

  /// Bytes of a batch went bad. In an open copy that is found at the next start.
  public void flipped(int node, ReplicaFile file, long baseOffset) {
    SegmentId segment = file.segment.id();
    if (!isTraced(segment)) {
      return;
    }
    Copy copy = copy(node, segment);
    if (!file.isSealed()) {
      copy.flipped.add(baseOffset);
    } else if (baseOffset < copy.synced) {
      copy.holds(baseOffset);
      damaged(node, segment, baseOffset, "damaged", file.sealedEnd);
    }
  }

  private void damaged(int node, SegmentId segment, long end, String kind, long to) {
    line("DAMAGE", node, segment, text("kind", kind) + end(end) + number("to", to));
  }

  /// A store found what it has of a segment; before [#started].
  public void recovered(int node, ReplicaFile file, ReplicaStart start) {
    if (isTraced(file.segment.id())) {
      site(node).recovered.put(file.segment.id(), start);
    }
  }

  /// A process begins, with metadata that may be older than what the one before it had applied.
  public void started(ReplicaId replica, MetadataState metadata) {
    if (sink == null) {
      return;
    }
    NodeId node = replica.node();
    boolean isFirst = !sites.containsKey(node.value());
    Site site = sites.computeIfAbsent(node.value(), _ -> new Site(replica));
    if (!isFirst && traced != null) {
      PartitionRecord partition = metadata.partition(traced);
      site.appliedCount = partition == null ? 0 : order.indexOf(partition.last().id()) + 1;
      site.process++;
      String applied =
          text("applied", partition == null ? "" : String.valueOf(partition.last().id()));
      if (site.replica.equals(replica)) {
        crashed(node.value(), site, applied);
      } else {
        site.store++;
        site.copies.clear();
        write("{\"action\":\"WIPE\"" + text("node", node) + applied + "}");
      }
    }
    site.recovered.clear();
    site.replica = replica;
    site.stores.put(replica.toString(), site.store);
  }

  /// The process that started last on the store has chosen its incarnation.
  public void registers(ReplicaId replica, long incarnation) {
    if (sink != null) {
      Site site = site(replica.node().value());
      site.processes.put(replica + " " + incarnation, site.process);
    }
  }

  private void crashed(int node, Site site, String applied) {
    List<String> kept = new ArrayList<>();
    List<String> inDoubt = new ArrayList<>();
    List<Runnable> damages = new ArrayList<>();
    site.copies.forEach(
        (segment, copy) -> {
          boolean isReopened = order.indexOf(segment) + 1 >= site.appliedCount;
          if (copy.isClosed && !(copy.isUnfinished && isReopened)) {
            return; // Closed it stays.
          }
          copy.isClosed = false;
          copy.isUnfinished = false;
          ReplicaStart start = site.recovered.get(segment);
          long end = start == null ? written(segment).base : start.durableEnd();
          if (start != null && end < copy.synced && copy.flipped.contains(end)) {
            String kind = start.damaged().isEmpty() ? "doubt" : "damaged";
            long to = start.recordedEnd();
            damages.add(() -> damaged(node, segment, end, kind, to));
          } else {
            if (end > copy.accepted && copy.recovering > 0) {
              recovered(node, segment, copy.recovering, end);
            }
            kept.add("\"" + segment + "\":" + end);
            if (start != null && !start.inDoubt().isEmpty()) {
              inDoubt.add("\"" + segment + "\":" + start.recordedEnd());
            }
          }
          copy.holds(end);
          copy.recovering = 0;
          copy.flipped.clear();
        });
    write(
        "{\"action\":\"CRASH\""
            + text("node", node)
            + applied
            + object("kept", kept)
            + object("doubt", inDoubt)
            + "}");
    damages.forEach(Runnable::run);
  }

  // ---- lines

  private boolean isTraced(SegmentId segment) {
    return sink != null && segments.containsKey(segment);
  }

  private Written written(SegmentId segment) {
    return segments.computeIfAbsent(segment, _ -> new Written(0));
  }

  private Site site(int node) {
    Site site = sites.get(node);
    if (site == null) {
      throw new IllegalStateException("node " + node + " never started");
    }
    return site;
  }

  private Copy copy(int node, SegmentId segment) {
    return site(node).copies.computeIfAbsent(segment, id -> new Copy(written(id).base));
  }

  private void line(String action, Object node, SegmentId segment, String more) {
    write(
        "{\"action\":\""
            + action
            + "\""
            + text("node", node)
            + text("segment", segment)
            + more
            + "}");
  }

  private void write(String line) {
    if (sink != null) {
      sink.accept(line);
    }
  }

  private static String end(long end) {
    return number("end", end);
  }

  private static String number(String field, long value) {
    return ",\"" + field + "\":" + value;
  }

  private static String text(String field, Object value) {
    return ",\"" + field + "\":\"" + value + "\"";
  }

  private static String nodes(String field, List<ReplicaId> replicas) {
    return replicas.stream()
        .map(replica -> "\"" + replica.node() + "\"")
        .collect(Collectors.joining(",", ",\"" + field + "\":[", "]"));
  }

  private static String object(String field, List<String> entries) {
    return entries.isEmpty() ? "" : ",\"" + field + "\":{" + String.join(",", entries) + "}";
  }
}
