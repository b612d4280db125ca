package io.floe.actors.partition;

import io.floe.actors.keys.IndexDirectory;
import io.floe.actors.transit.Passage;
import io.floe.actors.transit.RelayedAppend;
import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.ScheduleStatus;
import io.floe.consensus.placement.LaggingReplicas;
import io.floe.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The partitions that this node serves, for look-up by any thread. Only the node's guardian
/// changes it.
public final class PartitionDirectory implements RelayedAppend.Writers {
  private final ConcurrentHashMap<PartitionId, ServedPartition> served = new ConcurrentHashMap<>();

  private final Map<PartitionId, ScheduleStatus> schedules = new ConcurrentHashMap<>();

  private @Nullable IndexDirectory keys;

  /// Must be called before a versioned partition starts.
  public void provideKeys(IndexDirectory given) {
    keys = given;
  }

  IndexDirectory keys() {
    return Objects.requireNonNull(keys);
  }

  /// What the scheduler of a partition has reported last; null if none runs here.
  public @Nullable ScheduleStatus schedule(PartitionId id) {
    return schedules.get(id);
  }

  /// The reports, for the schedulers to write.
  public Map<PartitionId, ScheduleStatus> schedules() {
    return schedules;
  }

  public @Nullable PartitionLog get(PartitionId id) {
    return served.get(id);
  }

  @Override
  public void append(RelayedAppend request, ByteBuffer batch, Passage passage, Runnable onTaken) {
    ServedPartition partition = served.get(request.partition());
    if (partition == null) {
      onTaken.run();
      request.onResult().accept(notWriter(request.partition()));
    } else {
      partition.appendRelayed(request, batch, passage, onTaken);
    }
  }

  static AppendResult notWriter(PartitionId id) {
    return new AppendResult.Refused(
        AppendResult.Reason.NOT_WRITER, "partition " + id + " is not served here");
  }

  public int size() {
    return served.size();
  }

  /// The node's actors have ended: answers every append that they left.
  public void stopped() {
    served.values().forEach(ServedPartition::stopped);
  }

  /// Copies that lack some of what is written here now.
  List<LaggingReplicas.Behind> behind() {
    List<LaggingReplicas.Behind> behind = new ArrayList<>();
    served.values().forEach(partition -> partition.state().addBehind(behind));
    return behind;
  }

  @Nullable ServedPartition served(PartitionId id) {
    return served.get(id);
  }

  void put(ServedPartition partition) {
    served.put(partition.id(), partition);
  }

  @Nullable ServedPartition remove(PartitionId id) {
    return served.remove(id);
  }
}
