package io.floe.consensus.replication.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import java.lang.reflect.RecordComponent;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReplicationCodecTest {
  private static final long SEED = 20_261_123;
  private static final int ROUNDS = 300;

  private final Random draws = new Random(SEED);

  /// Every kind of message that is sent.
  private static List<Class<?>> kinds() {
    List<Class<?>> kinds = new ArrayList<>();
    collect(ReplicationMessage.class, kinds);
    return kinds;
  }

  private static void collect(Class<?> type, List<Class<?>> into) {
    for (Class<?> each : type.getPermittedSubclasses()) {
      if (each.isInterface()) {
        collect(each, into);
      } else {
        into.add(each);
      }
    }
  }

  @Test
  void readsBackWhatItWrote() {
    TreeSet<String> seen = new TreeSet<>();
    for (int round = 0; round < ROUNDS; round++) {
      for (Class<?> kind : kinds()) {
        ReplicationMessage message = draw(kind);
        byte[] payload = new byte[message instanceof ReplicationMessage.WithBytes ? 7 : 0];
        draws.nextBytes(payload);
        ByteBuffer bytes = ByteBuffer.allocate(ReplicationCodec.sizeBytesMax(message) + 20);
        bytes.position(3);
        ReplicationCodec.encode(message, bytes);
        int end = bytes.position();
        bytes.put(payload).flip().position(3);
        assertThat(ReplicationCodec.decode(bytes)).as("seed %s", SEED).isEqualTo(message);
        assertThat(bytes.position()).as("where the batches of %s begin", message).isEqualTo(end);
        assertThat(bytes.remaining()).isEqualTo(payload.length);
        seen.add(kind.getSimpleName());
      }
    }
    assertThat(seen).hasSize(23);
  }

  @Test
  void refusesWhatIsCutShort() {
    for (Class<?> kind : kinds()) {
      ReplicationMessage message = draw(kind);
      byte[] bytes = encoded(message);
      for (int length = 0; length < bytes.length; length++) {
        ByteBuffer cut = ByteBuffer.wrap(bytes, 0, length);
        assertThatThrownBy(() -> ReplicationCodec.decode(cut))
            .as("%s cut to %s of %s", message, length, bytes.length)
            .isInstanceOf(MalformedMessage.class);
      }
    }
  }

  @Test
  void refusesBytesThatNoFieldReads() {
    for (Class<?> kind : kinds()) {
      ReplicationMessage message = draw(kind);
      byte[] bytes = encoded(message);
      ByteBuffer longer = ByteBuffer.allocate(bytes.length + 1).put(bytes).position(0);
      if (message instanceof ReplicationMessage.WithBytes) {
        assertThatThrownBy(() -> ReplicationCodec.decode(ByteBuffer.wrap(bytes)))
            .as("no batches: %s", message)
            .isInstanceOf(MalformedMessage.class);
      } else {
        assertThatThrownBy(() -> ReplicationCodec.decode(longer))
            .as("one byte more: %s", message)
            .isInstanceOf(MalformedMessage.class);
      }
    }
  }

  @Test
  void readsOrRefusesAnyBytesWithoutAskingForMuchMemory() {
    int refused = 0;
    int read = 0;
    for (int round = 0; round < 200_000; round++) {
      byte[] bytes;
      if (draws.nextBoolean()) {
        bytes = new byte[draws.nextInt(64)];
        draws.nextBytes(bytes);
        if (bytes.length > 1) {
          bytes[0] = ReplicationCodec.VERSION;
          bytes[1] = (byte) draws.nextInt(22);
        }
      } else {
        bytes = encoded(draw(kinds().get(draws.nextInt(20))));
        bytes[draws.nextInt(bytes.length)] = (byte) draws.nextInt();
      }
      try {
        ReplicationCodec.decode(ByteBuffer.wrap(bytes));
        read++;
      } catch (MalformedMessage expected) {
        refused++;
      } catch (BufferUnderflowException | IllegalArgumentException other) {
        throw new AssertionError(HexFormat.of().formatHex(bytes), other);
      }
    }
    assertThat(refused).isGreaterThan(10_000);
    assertThat(read).isGreaterThan(10_000);
  }

  @Test
  void aCountThatTheBytesCannotHoldAllocatesNothing() {
    ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex("0102ffff"));
    assertThatThrownBy(() -> ReplicationCodec.decode(bytes))
        .isInstanceOf(MalformedMessage.class)
        .hasMessageContaining("65535 elements");
  }

  @Test
  void refusesAnotherVersion() {
    byte[] bytes = encoded(draw(ReplicationMessage.LeadershipCheck.class));
    bytes[0] = 2;
    assertThatThrownBy(() -> ReplicationCodec.decode(ByteBuffer.wrap(bytes)))
        .isInstanceOf(MalformedMessage.class)
        .hasMessageContaining("version 2");
  }

  @Test
  void bytesOfStubsStay() {
    var message =
        new ReplicationMessage.AppendStubs(
            new ReplicationMessage.Append(new SegmentId(1), 2, 3, 4, 5, 6, 7),
            new BlockRef(new NodeId(8), 9, 10, 11, 12, 13, 14));

    assertThat(HexFormat.of().formatHex(encoded(message)))
        .startsWith(
            "0119010000000000000002000000030000000000000004000000000000000500000000000000"
                + "06000000000000000700000000000000"
                + "0800000009000000000000000a000000000000000b000000000000000c0000000d0000000e000000");
  }

  /// The bytes of version 1, which a node of another release reads too.
  @Test
  void bytesOfVersionOneStay() {
    SegmentDescription segment =
        new SegmentDescription(
            new PartitionId(new TopicId(new UUID(1, 2)), 3),
            new SegmentId(4),
            5,
            6,
            new WriterId(new NodeId(7), new ProcessIncarnation(8)),
            List.of(
                new ReplicaId(new NodeId(7), new StoreIncarnation(9)),
                new ReplicaId(new NodeId(10), new StoreIncarnation(11))),
            2);
    assertThat(hex(new ReplicationMessage.Append(new SegmentId(4), 5, 6, 7, 8, 9, 10)))
        .isEqualTo(
            "0101"
                + "0400000000000000"
                + "05000000"
                + "0600000000000000"
                + "0700000000000000"
                + "0800000000000000"
                + "0900000000000000"
                + "0a00000000000000");
    assertThat(
            hex(
                new ReplicationMessage.Acks(
                    new StoreIncarnation(1),
                    2,
                    List.of(new ReplicationMessage.DurableEnd(new SegmentId(3), 4)))))
        .isEqualTo(
            "0103"
                + "0100000000000000"
                + "0200000000000000"
                + "0100"
                + "0300000000000000"
                + "0400000000000000");
    assertThat(hex(new ReplicationMessage.Fence(segment, 12, 13)))
        .isEqualTo(
            "0108"
                + "0100000000000000"
                + "0200000000000000"
                + "03000000"
                + "0400000000000000"
                + "05000000"
                + "0600000000000000"
                + "07000000"
                + "0800000000000000"
                + "02"
                + "02"
                + "07000000"
                + "0900000000000000"
                + "0a000000"
                + "0b00000000000000"
                + "0c00000000000000"
                + "0d00000000000000");
    assertThat(
            hex(
                new ReplicationMessage.FenceReport(
                    new SegmentId(1),
                    new StoreIncarnation(2),
                    3,
                    4,
                    5,
                    8,
                    List.of(new OffsetRange(4, 6)),
                    List.of(new OffsetRange(6, 8)),
                    4)))
        .isEqualTo(
            "0109"
                + "0100000000000000"
                + "0200000000000000"
                + "0300000000000000"
                + "0400000000000000"
                + "0500000000000000"
                + "0800000000000000"
                + "0100"
                + "0400000000000000"
                + "0600000000000000"
                + "0100"
                + "0600000000000000"
                + "0800000000000000"
                + "0400000000000000");
  }

  @Test
  void aStatusHasANewTypeOnlyIfItReportsADoubt() {
    var status =
        new ReplicationMessage.Status(
            new SegmentId(1), new StoreIncarnation(2), 3, 4, 5, 6, true, 7);
    String fields =
        "0100000000000000"
            + "0200000000000000"
            + "0300000000000000"
            + "0400000000000000"
            + "0500000000000000"
            + "0600000000000000"
            + "01";
    assertThat(hex(status.readableAt(FeatureLevel.COMPACTION))).isEqualTo("0107" + fields);
    assertThat(hex(status.readableAt(FeatureLevel.CLUSTER_SETTINGS)))
        .isEqualTo("0117" + fields + "0700000000000000");
  }

  private static String hex(ReplicationMessage message) {
    ByteBuffer bytes = ByteBuffer.allocate(ReplicationCodec.sizeBytesMax(message));
    ReplicationCodec.encode(message, bytes);
    return HexFormat.of().formatHex(bytes.array(), 0, bytes.position());
  }

  private static byte[] encoded(ReplicationMessage message) {
    return HexFormat.of().parseHex(hex(message));
  }

  /// A message with drawn fields that obey the limits of their kinds.
  private ReplicationMessage draw(Class<?> kind) {
    try {
      RecordComponent[] components = kind.getRecordComponents();
      Class<?>[] types = new Class<?>[components.length];
      Object[] values = new Object[components.length];
      long ascending = draws.nextInt(1_000);
      for (int i = 0; i < components.length; i++) {
        types[i] = components[i].getType();
        ascending += 1 + draws.nextLong(1L << 40);
        values[i] = value(components[i], ascending);
      }
      return (ReplicationMessage) kind.getDeclaredConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(String.valueOf(e.getMessage()), e);
    }
  }

  /// @param ascending so that an end lies behind its base
  private Object value(RecordComponent component, long ascending) {
    Class<?> type = component.getType();
    if (type == long.class) {
      return component.getName().startsWith("digest") ? (Object) draws.nextLong() : ascending;
    } else if (type == int.class) {
      return component.getName().equals("totalBytes")
          ? 1_000_000 + draws.nextInt(1_000)
          : draws.nextInt(1_000_000);
    } else if (type == boolean.class) {
      return draws.nextBoolean();
    } else if (type == SegmentId.class) {
      return new SegmentId(1 + draws.nextLong(Long.MAX_VALUE - 1));
    } else if (type == StoreIncarnation.class) {
      return new StoreIncarnation(draws.nextLong());
    } else if (type == NodeId.class) {
      return new NodeId(draws.nextInt(Integer.MAX_VALUE));
    } else if (type.isEnum()) {
      return type.getEnumConstants()[draws.nextInt(type.getEnumConstants().length)];
    } else if (type == SegmentDescription.class) {
      return description();
    } else if (type == ReplicationMessage.Append.class) {
      return draw(type);
    } else if (type == BlockRef.class) {
      return new BlockRef(
          new NodeId(draws.nextInt(9)),
          ascending,
          ascending + 1,
          draws.nextLong(),
          5,
          6,
          draws.nextInt());
    }
    List<Object> list = new ArrayList<>();
    for (int i = draws.nextInt(5); i > 0; i--) {
      SegmentId segment = new SegmentId(1 + draws.nextInt(1_000));
      long from = draws.nextInt(1_000);
      list.add(
          switch (component.getName() + " " + component.getDeclaringRecord().getSimpleName()) {
            case "segments Acks" -> new ReplicationMessage.DurableEnd(segment, from);
            case "segments HighWatermarks" -> new ReplicationMessage.HighWatermark(segment, from);
            default -> new OffsetRange(from, from + 1 + draws.nextInt(9));
          });
    }
    return list;
  }

  private SegmentDescription description() {
    List<ReplicaId> replicas = new ArrayList<>();
    for (int i = 1 + draws.nextInt(5); i > 0; i--) {
      replicas.add(new ReplicaId(new NodeId(i), new StoreIncarnation(draws.nextLong())));
    }
    return new SegmentDescription(
        new PartitionId(
            new TopicId(new UUID(draws.nextLong(), draws.nextLong())), draws.nextInt(100)),
        new SegmentId(1 + draws.nextInt(1_000)),
        draws.nextInt(1_000),
        draws.nextInt(1_000),
        new WriterId(new NodeId(1), new ProcessIncarnation(1 + draws.nextInt(9))),
        replicas,
        1 + draws.nextInt(replicas.size()));
  }
}
