package io.floe.consensus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataSnapshot;
import io.floe.consensus.raft.core.DurableEvent;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.RaftCodec;
import io.floe.consensus.raft.core.RaftMessage;
import io.floe.consensus.recovery.Inventory;
import io.floe.consensus.recovery.RecoveryCodec;
import io.floe.consensus.recovery.RecoveryPlan;
import io.floe.consensus.recovery.RecoveryRefused;
import io.floe.consensus.transaction.TransactionRecord;
import io.floe.consensus.transaction.TransactionRecordCodec;
import io.floe.model.metadata.SegmentState;
import io.floe.model.mirror.MirrorChange;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// The bytes that nodes store and send. A line of `golden/formats.txt` has a format, bytes, and the
/// value that they mean, with a different number in each field. Add lines for a new case, and never
/// change the bytes of a line.
class GoldenBytesTest {
  private static final HexFormat HEX = HexFormat.of();

  /// The feature level of each metadata version, from version 1.
  private static final List<Integer> LEVELS = List.of(1, 1, 1, 1, 1, 1, 2, 3, 5, 6, 7, 9, 10, 11);

  /// The newest released metadata version, that of 0.4.0.
  private static final int RELEASED_VERSION = 14;

  /// The number of command lines that the feature levels up to that version's accept.
  private static final int RELEASED_LINES = 132;

  private static final List<Class<?>> ROOTS =
      List.of(
          MetadataCommand.class,
          CommandResult.class,
          RaftMessage.class,
          DurableEvent.class,
          TransactionRecord.class);

  private interface Decoder<T> {
    T decode(byte[] bytes) throws RecoveryRefused;
  }

  private record Codec<T>(Decoder<T> decoder, Function<T, byte[]> encoder) {
    byte[] rewrite(byte[] bytes) throws RecoveryRefused {
      return encoder.apply(decoder.decode(bytes));
    }
  }

  private record Line(String format, String hex, String value) {
    byte[] bytes() {
      return HEX.parseHex(hex);
    }

    /// Compressors differ between machines, so these bytes are only read.
    boolean isCompressed() {
      return format.equals("inventory-with-log") || format.equals("plan");
    }

    Codec<?> codec() {
      return switch (format) {
        case "command" -> new Codec<>(CommandCodec::decode, CommandCodec::encode);
        case "result" -> new Codec<>(CommandCodec::decodeResult, CommandCodec::encodeResult);
        case "raft-message" -> new Codec<>(RaftCodec::decodeMessage, RaftCodec::encodeMessage);
        case "raft-batch" -> new Codec<>(RaftCodec::decodeBatch, RaftCodec::encodeBatch);
        case "raft-state" -> new Codec<>(RaftCodec::decodeState, RaftCodec::encodeState);
        case "raft-membership" ->
            new Codec<Membership>(
                bytes -> RaftCodec.decodeMembership(Payload.of(bytes)),
                membership -> RaftCodec.encodeMembership(membership).bytes());
        case "transaction" ->
            new Codec<TransactionRecord>(
                bytes -> TransactionRecordCodec.decode(ByteBuffer.wrap(bytes)),
                TransactionRecordCodec::encode);
        case "inventory", "inventory-with-log" ->
            new Codec<Inventory>(RecoveryCodec::decodeInventory, RecoveryCodec::encode);
        case "plan" -> new Codec<RecoveryPlan>(RecoveryCodec::decodePlan, RecoveryCodec::encode);
        default -> throw new AssertionError(format);
      };
    }

    String describe(FieldValues values, byte[] bytes) throws RecoveryRefused {
      Object decoded = codec().decoder().decode(bytes);
      return values.of(decoded instanceof RecoveryPlan plan ? plan.input() : decoded);
    }
  }

  private static List<String> read(String name) throws IOException {
    try (InputStream in = GoldenBytesTest.class.getResourceAsStream("/golden/" + name)) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    }
  }

  private static List<Line> lines() throws IOException {
    return read("formats.txt").stream()
        .map(line -> line.split(" ", 3))
        .map(parts -> new Line(parts[0], parts[1], parts[2]))
        .toList();
  }

  @Test
  void valuesKeepTheirBytes() throws Exception {
    for (Line line : lines()) {
      assertThat(line.describe(new FieldValues(), line.bytes())).isEqualTo(line.value());
      byte[] written = line.codec().rewrite(line.bytes());
      if (line.isCompressed()) {
        assertThat(line.describe(new FieldValues(), written)).isEqualTo(line.value());
      } else {
        assertThat(HEX.formatHex(written)).as(line.value()).isEqualTo(line.hex());
      }
    }
  }

  @Test
  void snapshotsKeepTheirBytes() throws IOException {
    for (String hex : read("snapshots.hex")) {
      MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
      assembler.add(HEX.parseHex(hex));
      List<String> written = new ArrayList<>();
      MetadataSnapshot.write(assembler.done(), chunk -> written.add(HEX.formatHex(chunk)));
      assertThat(written).containsExactly(hex);
    }
  }

  @Test
  void everyCaseHasGoldenBytes() throws Exception {
    FieldValues values = new FieldValues();
    for (Line line : lines()) {
      line.describe(values, line.bytes());
    }
    Set<Class<?>> cases = new HashSet<>();
    ROOTS.forEach(root -> addCases(root, cases));
    assertThat(cases).contains(MirrorChange.Verified.class);

    cases.removeAll(values.seen);
    // A command holds only sealed segments. SnapshotPiecesTest has the other states.
    cases.removeAll(List.of(SegmentState.Open.class, SegmentState.Sealing.class));
    assertThat(cases).as("cases without a line in golden/formats.txt").isEmpty();
  }

  /// Adds the records of a sealed type, and those that they hold.
  private static void addCases(Class<?> type, Set<Class<?>> cases) {
    if (type.isInterface() && type.isSealed()) {
      for (Class<?> permitted : type.getPermittedSubclasses()) {
        addCases(permitted, cases);
      }
    } else if (type.isRecord() && cases.add(type)) {
      for (RecordComponent component : type.getRecordComponents()) {
        addCases(component.getType(), cases);
      }
    }
  }

  @Test
  void aCommandNeedsTheLevelOfItsVersion() throws IOException {
    for (Line line : lines()) {
      if (line.format().equals("command")) {
        assertThat(CommandCodec.levelOf(CommandCodec.decode(line.bytes())).number())
            .as(line.value())
            .isEqualTo(LEVELS.get(line.bytes()[0] - 1));
      }
    }
  }

  /// Counts by level, so that it also catches a new version that names a released level.
  @Test
  void aReleasedLevelGainsNoCommand() throws IOException {
    int releasedLevel = LEVELS.get(RELEASED_VERSION - 1);
    long released =
        lines().stream()
            .filter(line -> line.format().equals("command"))
            .filter(line -> LEVELS.get(line.bytes()[0] - 1) <= releasedLevel)
            .count();
    assertThat(released)
        .as("commands of released levels; a new one needs a level above %s", releasedLevel)
        .isEqualTo(RELEASED_LINES);
  }
}
