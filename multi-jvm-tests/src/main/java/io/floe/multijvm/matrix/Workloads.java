package io.floe.multijvm.matrix;

import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.Service;
import io.floe.multijvm.fault.FaultKind;
import io.floe.multijvm.workload.BothWorkload;
import io.floe.multijvm.workload.CompactionWorkload;
import io.floe.multijvm.workload.EverythingWorkload;
import io.floe.multijvm.workload.GroupWorkload;
import io.floe.multijvm.workload.LogWorkload;
import io.floe.multijvm.workload.MirrorWorkload;
import io.floe.multijvm.workload.QueueWorkload;
import io.floe.multijvm.workload.ScheduleWorkload;
import io.floe.multijvm.workload.SchemaWorkload;
import io.floe.multijvm.workload.TieredWorkload;
import io.floe.multijvm.workload.TopicWorkload;
import io.floe.multijvm.workload.TransactionWorkload;
import io.floe.multijvm.workload.TransitWorkload;
import io.floe.multijvm.workload.VersionWorkload;
import io.floe.multijvm.workload.Workload;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// The workloads by their names on the command line, and the faults that fit each.
///
/// Errors: `IllegalArgumentException` for an unknown name.
final class Workloads {
  /// Those that `--workload all` takes in turn. `topics` and `log` are the parts of the first one.
  static final List<String> ROTATION =
      List.of(
          "both",
          "rolling",
          "many",
          "large",
          "groups",
          "transactions",
          "compaction",
          "thousand",
          "tiered-log",
          "tiered-transactions",
          "tiered-compaction",
          "queues",
          "queues-transactions",
          "queues-compaction",
          "tiered-queues",
          "schedules",
          "versions",
          "s3-log",
          TransitWorkload.LARGE,
          "schemas",
          "mirror",
          EverythingWorkload.NAME);

  private static final Set<String> WITHOUT_RECORDS = Set.of("topics", "schemas");

  /// These have nothing to tier, or make their topics only after they have started.
  private static final Set<String> NEVER_TIERED =
      Set.of("topics", "both", "schemas", "mirror", EverythingWorkload.NAME);

  private Workloads() {}

  /// For a workload that is not started.
  static Workload named(String name) {
    return named(name, Path.of(""));
  }

  /// @param place the run's directory
  static Workload named(String name, Path place) {
    if (name.startsWith(TieredWorkload.PREFIX)) {
      return new TieredWorkload(tierable(name, TieredWorkload.PREFIX), place.resolve("objects"));
    }
    if (name.startsWith(TieredWorkload.S3_PREFIX)) {
      return TieredWorkload.onS3(tierable(name, TieredWorkload.S3_PREFIX));
    }
    return switch (name) {
      case "topics" -> new TopicWorkload(60);
      case "both" -> new BothWorkload(new TopicWorkload(120), records(name));
      case "groups" -> new BothWorkload(records(name), new GroupWorkload(LogWorkload.Shape.MIXED));
      case "log", "many", "large", "rolling" -> records(name);
      // At the rate of the failovers, two processors have no time left for restarts and repairs,
      // and the history grows by 3 GB an hour.
      case "thousand" -> new LogWorkload(5_000, LogWorkload.Shape.THOUSAND);
      case "transactions" -> new TransactionWorkload(50);
      case "compaction" -> new CompactionWorkload(100);
      case "schedules" -> new ScheduleWorkload(30);
      case "versions" -> new VersionWorkload(20);
      case "queues" -> new QueueWorkload(QueueWorkload.Variant.PLAIN);
      case "queues-transactions" -> new QueueWorkload(QueueWorkload.Variant.TRANSACTIONAL);
      case "queues-compaction" -> new QueueWorkload(QueueWorkload.Variant.COMPACTED);
      case TransitWorkload.LARGE -> TransitWorkload.large();
      case "schemas" -> new SchemaWorkload(150);
      case "mirror" -> new MirrorWorkload(100);
      case EverythingWorkload.NAME -> new EverythingWorkload();
      default -> throw unknown(name);
    };
  }

  private static Workload tierable(String name, String prefix) {
    String clients = name.substring(prefix.length());
    if (NEVER_TIERED.contains(clients) || isTiered(clients)) {
      throw unknown(name);
    }
    return named(clients);
  }

  private static boolean isTiered(String name) {
    return name.startsWith(TieredWorkload.PREFIX) || name.startsWith(TieredWorkload.S3_PREFIX);
  }

  private static IllegalArgumentException unknown(String name) {
    return new IllegalArgumentException(
        "--workload: no '" + name + "': all, topics, log, " + String.join(", ", ROTATION));
  }

  /// The part of a workload that sends plain records.
  static LogWorkload records(String name) {
    return switch (name) {
      case "log", "both", "groups" -> new LogWorkload(50);
      case "many" -> new LogWorkload(300, LogWorkload.Shape.MANY);
      case "large" -> new LogWorkload(300, LogWorkload.Shape.LARGE);
      case "rolling" -> new LogWorkload(50, LogWorkload.Shape.ROLLING);
      case "thousand" -> new LogWorkload(1_000, LogWorkload.Shape.THOUSAND);
      default ->
          throw new IllegalArgumentException("--failovers needs a workload with plain records");
    };
  }

  /// The systems that a workload needs beside the nodes.
  static Set<Service> services(String name) {
    return named(name).configure(ClusterOptions.of(1)).services();
  }

  /// Those of the kinds that can prove their effect under a workload, in their order.
  static List<FaultKind> faults(String name, List<FaultKind> kinds) {
    Set<Service> services = services(name);
    boolean hasQueue = name.contains(QueueWorkload.NAME) || name.equals(EverythingWorkload.NAME);
    // A rewrite or an eviction may remove a flipped replica before the fault can prove its effect.
    boolean keepsSegments = !name.endsWith("compaction") && !isTiered(name);
    return kinds.stream()
        .filter(kind -> !kind.needsPartitions() || !name.equals("schemas"))
        .filter(kind -> !kind.needsRecords() || !WITHOUT_RECORDS.contains(name))
        .filter(kind -> !kind.needsRolls() || !name.equals("thousand"))
        .filter(kind -> !kind.needsQueue() || hasQueue)
        .filter(kind -> kind.group() != FaultKind.Group.ROT || keepsSegments)
        .filter(kind -> kind.service() == null || services.contains(kind.service()))
        .toList();
  }
}
