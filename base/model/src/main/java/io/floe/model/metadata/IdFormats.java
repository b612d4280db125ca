package io.floe.model.metadata;

import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.Formats;

/// The formats of identities, which stored metadata and messages between nodes share.
public final class IdFormats {
  public static final Format<NodeId> NODE = I32.as(NodeId.class, NodeId::new, NodeId::value);
  public static final Format<SegmentId> SEGMENT =
      I64.as(SegmentId.class, SegmentId::new, SegmentId::value);
  public static final Format<StoreIncarnation> STORE =
      I64.as(StoreIncarnation.class, StoreIncarnation::new, StoreIncarnation::value);
  public static final Format<ProcessIncarnation> PROCESS =
      I64.as(ProcessIncarnation.class, ProcessIncarnation::new, ProcessIncarnation::value);
  public static final Format<TopicId> TOPIC_ID =
      Formats.UUID.as(TopicId.class, TopicId::new, TopicId::value);
  public static final Format<PartitionId> PARTITION =
      Formats.record(PartitionId.class, TOPIC_ID, I32);

  // Without reflection, because a snapshot has several of these for each segment.
  public static final Format<ReplicaId> REPLICA =
      Format.of(
          ReplicaId.class,
          12,
          (out, id) -> out.i32(id.node().value()).i64(id.incarnation().value()),
          in -> new ReplicaId(new NodeId(in.i32()), new StoreIncarnation(in.i64())));
  public static final Format<WriterId> WRITER =
      Format.of(
          WriterId.class,
          12,
          (out, id) -> out.i32(id.node().value()).i64(id.incarnation().value()),
          in -> new WriterId(new NodeId(in.i32()), new ProcessIncarnation(in.i64())));

  private IdFormats() {}
}
