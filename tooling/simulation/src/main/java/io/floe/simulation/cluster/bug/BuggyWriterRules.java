package io.floe.simulation.cluster.bug;

import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.lifecycle.WriterRules;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;

/// The rules of a writer, with at most one of them broken on purpose.
public final class BuggyWriterRules extends WriterRules {
  private final WriterBug bug;

  public BuggyWriterRules(WriterBug bug) {
    this.bug = bug;
  }

  @Override
  protected boolean isFull(long sizeBytes, long limitBytes) {
    return bug != WriterBug.SIZE_LIMIT_IGNORED && super.isFull(sizeBytes, limitBytes);
  }

  @Override
  protected boolean startsDiskFullTimeout(boolean wasDiskFull) {
    return bug == WriterBug.FULL_DISK_TIMEOUT_RESTARTED || super.startsDiskFullTimeout(wasDiskFull);
  }

  @Override
  protected List<ReplicaId> finalReplicas(WriterCore writer) {
    return bug == WriterBug.INCOMPLETE_REPLICAS_LISTED
        ? writer.segment().replicas().subList(0, writer.segment().ackQuorum())
        : super.finalReplicas(writer);
  }

  @Override
  protected boolean isDiskProgressing(long previousDurableEnd, long durableEnd, long endOffset) {
    return bug == WriterBug.IDLE_DISK_COUNTED_AS_STALLED
        ? durableEnd != previousDurableEnd
        : super.isDiskProgressing(previousDurableEnd, durableEnd, endOffset);
  }

  @Override
  protected boolean mustQueue(int waiting) {
    return bug != WriterBug.APPEND_OVERTAKES_THE_QUEUE && super.mustQueue(waiting);
  }

  @Override
  protected boolean isSameLeadership(SegmentRecord written, SegmentRecord last) {
    return bug != WriterBug.STOPPED_BY_ITS_OWN_ROLL && super.isSameLeadership(written, last);
  }
}
