package io.floe.multijvm.cluster;

import io.floe.adminclient.ClusterConnection;
import io.floe.api.admin.MetadataBackup;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The segments of a running cluster: those in its metadata, and the files that its nodes have.
public final class StoredSegments {
  private StoredSegments() {}

  /// The metadata with every change that completed before the call.
  public static MetadataState metadata(ClusterConnection connection) {
    MetadataBackup backup = connection.cluster().backupMetadata();
    return MetadataCopy.decode(backup.index(), backup.term(), Membership.NONE, backup.state())
        .state();
  }

  /// The store in a node's data directory.
  public static StoreLayout store(TestCluster cluster, int node) {
    return stores(cluster, node).getFirst();
  }

  /// The stores on all disks of a node.
  public static List<StoreLayout> stores(TestCluster cluster, int node) {
    return cluster.disks(node).stream()
        .map(disk -> new StoreLayout(disk.resolve("store")))
        .toList();
  }

  /// Describes each sealed replica that a running node lacks, and each file that it should not have
  /// once repairs and rewrites have ended.
  public static List<String> differences(TestCluster cluster, MetadataState metadata)
      throws IOException {
    List<String> differences = new ArrayList<>();
    for (int node : cluster.ids()) {
      List<StoreLayout> stores = stores(cluster, node);
      Set<Path> allowed = new HashSet<>();
      for (SegmentRecord segment : listedFor(node, metadata)) {
        SegmentId id = segment.id();
        // A second replica on another disk is left over.
        StoreLayout store = holder(stores, id);
        allowed.addAll(List.of(store.log(id), store.open(id), store.footer(id)));
        if (segment.state() instanceof SegmentState.Sealed sealed
            && sealed.endOffset() > segment.baseOffset()
            && !Files.exists(store.footer(id))) {
          differences.add("missing " + store.footer(id));
        }
      }
      List<Path> files = new ArrayList<>(openScratchFiles(cluster, node));
      for (StoreLayout store : stores) {
        files.addAll(list(store.scratch()));
        for (Path directory : list(store.segments())) {
          files.addAll(list(directory));
        }
      }
      files.removeAll(allowed);
      files.forEach(file -> differences.add("left over " + file));
    }
    return differences;
  }

  /// The first store with a file of the segment, or the first of all.
  private static StoreLayout holder(List<StoreLayout> stores, SegmentId id) {
    return stores.stream()
        .filter(
            store ->
                Stream.of(store.log(id), store.open(id), store.footer(id)).anyMatch(Files::exists))
        .findFirst()
        .orElse(stores.getFirst());
  }

  private static List<SegmentRecord> listedFor(int node, MetadataState metadata) {
    List<SegmentRecord> listed = new ArrayList<>();
    for (TopicRecord topic : metadata.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        for (SegmentRecord segment : partition.chain()) {
          if (segment.holders().stream().anyMatch(holder -> holder.node().value() == node)) {
            listed.add(segment);
          }
        }
      }
    }
    return listed;
  }

  /// A scratch file loses its name when it is opened, so only `/proc` shows it.
  public static List<Path> openScratchFiles(TestCluster cluster, int node) throws IOException {
    List<Path> scratches = new ArrayList<>();
    for (StoreLayout store : stores(cluster, node)) {
      scratches.add(new StoreLayout(store.directory().toRealPath()).scratch());
    }
    List<Path> open = new ArrayList<>();
    for (Path descriptor : list(Path.of("/proc", Long.toString(cluster.node(node).pid()), "fd"))) {
      try {
        Path file = Files.readSymbolicLink(descriptor);
        if (scratches.stream().anyMatch(file::startsWith)) {
          open.add(file);
        }
      } catch (NoSuchFileException closed) {
        // It was closed after the listing.
      }
    }
    return open;
  }

  private static List<Path> list(Path directory) throws IOException {
    List<Path> files = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      entries.forEach(files::add);
    } catch (NoSuchFileException notCreated) {
      return List.of();
    }
    return files;
  }
}
