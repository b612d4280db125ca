package io.floe.actors.compaction;

import io.floe.actors.compaction.message.CompactionCodec;
import io.floe.actors.compaction.message.CompactionMessage;
import io.floe.actors.replication.OutputPuller;
import io.floe.api.peer.PeerRpc;
import io.floe.consensus.compaction.CopyReport;
import io.floe.consensus.compaction.CopyRequest;
import io.floe.model.NodeId;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes the calls of [PeerService#COMPACTION] and passes them to the actors.
public final class CompactionServer implements PeerRpc.Handler {
  private static final Logger LOG = LoggerFactory.getLogger(CompactionServer.class);

  private final CompactionParts parts;
  private final ActorRef<Compactor.Command> compactor;
  private final ActorRef<OutputPuller.Command> puller;

  public CompactionServer(
      CompactionParts parts,
      ActorRef<Compactor.Command> compactor,
      ActorRef<OutputPuller.Command> puller) {
    this.parts = parts;
    this.compactor = compactor;
    this.puller = puller;
  }

  @Override
  public void onCall(NodeId from, ByteBuffer request, PeerRpc.Reply reply) {
    CompactionMessage message;
    try {
      message = CompactionCodec.decode(request);
    } catch (IllegalArgumentException e) {
      LOG.atWarn().addKeyValue("peer", from).log("dropping a message: {}", e.getMessage());
      reply.send(ByteBuffer.allocate(0));
      return;
    }
    Consumer<CompactionMessage> answer = given -> reply.send(CompactionCodec.encode(given));
    switch (message) {
      case CompactionMessage.Start start -> compactor.tell(new Compactor.Start(start, answer));
      case CompactionMessage.Describe describe ->
          compactor.tell(new Compactor.Describe(describe.partitions(), answer));
      case CompactionMessage.AskSpace _ ->
          withSpareBytes(bytes -> answer.accept(new CompactionMessage.Space(bytes)));
      case CompactionMessage.Copy(CopyRequest copy) -> {
        withSpareBytes(bytes -> puller.tell(new OutputPuller.Requested(from, copy, bytes)));
        reply.send(ByteBuffer.allocate(0));
      }
      case CompactionMessage.Report(CopyReport report) -> {
        compactor.tell(new Compactor.Reported(report));
        reply.send(ByteBuffer.allocate(0));
      }
      case CompactionMessage.Started _, CompactionMessage.Described _, CompactionMessage.Space _ ->
          reply.send(ByteBuffer.allocate(0));
    }
  }

  private void withSpareBytes(Consumer<Long> use) {
    parts.mayBlock().execute(() -> use.accept(parts.spareBytes()));
  }
}
