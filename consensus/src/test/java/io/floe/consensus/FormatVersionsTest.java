package io.floe.consensus;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.metadata.replica.ReplicatedMetadata;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.RaftCodec;
import io.floe.consensus.raft.core.Snapshot;
import io.floe.consensus.raft.sessions.SessionCommand;
import io.floe.consensus.raft.sessions.SessionTable;
import io.floe.consensus.replication.core.ProducerState;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Each codec names a later version, and assumes nothing about the bytes that follow it.
class FormatVersionsTest {
  static Stream<Arguments> formats() {
    return Stream.of(
        format("Raft message", 1, RaftCodec::decodeMessage),
        format("Raft log batch", 1, RaftCodec::decodeBatch),
        format("Raft log state", 1, RaftCodec::decodeState),
        format("Raft membership", 1, bytes -> RaftCodec.decodeMembership(Payload.of(bytes))),
        format("session command", 1, bytes -> SessionCommand.decode(Payload.of(bytes))),
        format("session table", 1, bytes -> new SessionTable(1, 1).restore(Payload.of(bytes))),
        format(
            "metadata snapshot",
            2,
            bytes ->
                new ReplicatedMetadata()
                    .restore(new Snapshot(1, 1, Membership.NONE, Payload.of(bytes)))),
        format("producer state", 3, ProducerState::decode));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("formats")
  void refusesTheNextVersion(String format, int version, Consumer<byte[]> decoder) {
    assertThatThrownBy(() -> decoder.accept(new byte[] {(byte) (version + 1)}))
        .hasMessageContaining(
            "%s has format version %d, this release supports %d", format, version + 1, version);
  }

  private static Arguments format(String name, int version, Consumer<byte[]> decoder) {
    return Arguments.of(name, version, decoder);
  }
}
