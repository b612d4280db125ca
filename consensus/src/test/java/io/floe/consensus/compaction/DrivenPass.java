package io.floe.consensus.compaction;

import static io.floe.model.metadata.CompactionState.NO_TOMBSTONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.compaction.CleaningRule;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.ReplicaId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A pass whose effects are recorded, and answered when a test says so.
final class DrivenPass implements PassEffects {
  static final long PLENTY = 1L << 40;

  record Proposal(long number, MetadataCommand command) {}

  final CompactionPass core;
  final Deque<Proposal> proposals = new ArrayDeque<>();
  final List<PendingRewrite> writes = new ArrayList<>();
  final List<NodeId> asked = new ArrayList<>();
  final List<SegmentId> discarded = new ArrayList<>();
  final Map<NodeId, Long> spareBytes = new HashMap<>();
  List<PassInput> inputs = List.of();
  long scratchBytesMax;
  @Nullable PassResult result;
  private final PassFixture cluster;
  private List<NodeId> measured = List.of();

  /// Runs up to the first question about disk space.
  DrivenPass(PassFixture cluster, boolean isForced) {
    this.cluster = cluster;
    core =
        new CompactionPass(
            PassFixture.PARTITION, cluster.leader, isForced, CompactionRules.SAFE, this);
    step(new PassEvent.Start());
    step(new PassEvent.Surveyed(cluster.scope()));
  }

  void step(PassEvent event) {
    core.step(event, cluster.context());
  }

  void tick(long nanos) {
    cluster.advance(nanos);
    step(new RewriteEvent.Tick());
  }

  void answerSpace() {
    SortedMap<NodeId, Long> answers = new TreeMap<>();
    measured.forEach(node -> answers.put(node, spareBytes.getOrDefault(node, PLENTY)));
    step(new PassEvent.SpaceMeasured(answers));
  }

  /// Scans as many inputs as there are sizes.
  void scanned(@Nullable String problem, long... survivingBytes) {
    List<ScannedSegment> segments = new ArrayList<>();
    for (long bytes : survivingBytes) {
      PassInput input = inputs.get(segments.size());
      segments.add(new ScannedSegment(input, bytes < input.sizeBytes(), bytes, NO_TOMBSTONE, 1));
    }
    step(new PassEvent.Scanned(segments, problem));
  }

  void answer() {
    Proposal next = proposals.remove();
    step(new RewriteEvent.Answered(next.number(), cluster.submit(next.command())));
  }

  SegmentId output() {
    return writes.getLast().output();
  }

  void begin() {
    answerSpace();
    answer();
  }

  void writeAndVerify() {
    step(new RewriteEvent.Written(output(), 77, 5));
    step(new RewriteEvent.Verified(output()));
  }

  void report(ReplicaId replica, CopyReport.Status status, long copiedBytes) {
    step(new RewriteEvent.Reported(new CopyReport(output(), replica, status, copiedBytes)));
  }

  void held(ReplicaId... replicas) {
    for (ReplicaId replica : replicas) {
      report(replica, CopyReport.Status.HELD, 5);
    }
  }

  void rewriteGroup() {
    begin();
    writeAndVerify();
    held(cluster.second, cluster.third);
    answer();
  }

  @Override
  public void survey() {}

  @Override
  public void measureSpace(List<NodeId> nodes) {
    measured = nodes;
  }

  @Override
  public void scan(List<PassInput> inputs, CleaningRule rule, long scratchBytesMax) {
    this.inputs = inputs;
    this.scratchBytesMax = scratchBytesMax;
  }

  @Override
  public void ended(PassResult result) {
    assertThat(this.result).isNull();
    this.result = result;
  }

  @Override
  public void propose(long proposal, MetadataCommand command) {
    proposals.add(new Proposal(proposal, command));
  }

  @Override
  public void write(PendingRewrite rewrite) {
    writes.add(rewrite);
  }

  @Override
  public void verify(SegmentId output) {}

  @Override
  public void send(NodeId target, CopyRequest request) {
    asked.add(target);
  }

  @Override
  public void discard(SegmentId output) {
    discarded.add(output);
  }
}
