package io.floe.actors.metadata;

import io.floe.consensus.raft.core.RaftCodec;
import java.io.NotSerializableException;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/// The serializer of what the Raft actor stores and sends. A `batch` in the journal and a `log` in
/// the snapshot store have the formats of [RaftCodec]; messages have those of [QuorumCodec].
public final class RaftSerializer extends SerializerWithStringManifest {
  private static final int IDENTIFIER = 1_717_002;

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return switch (message) {
      case RaftBatch _ -> "batch";
      case RaftLogState _ -> "log";
      default -> QuorumCodec.manifest(message);
    };
  }

  @Override
  public byte[] toBinary(Object message) {
    return switch (message) {
      case RaftBatch batch -> RaftCodec.encodeBatch(batch.events());
      case RaftLogState state -> RaftCodec.encodeState(state.durable());
      default -> QuorumCodec.encode(message);
    };
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    return switch (manifest) {
      // What is stored and cannot be read must stop the recovery, not be skipped.
      case "batch" -> new RaftBatch(RaftCodec.decodeBatch(bytes));
      case "log" -> new RaftLogState(RaftCodec.decodeState(bytes));
      default -> QuorumCodec.decode(bytes, manifest);
    };
  }
}
