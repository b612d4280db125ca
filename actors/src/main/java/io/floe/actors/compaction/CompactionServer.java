package io.floe.actors.compaction;

import io.floe.actors.compaction.message.CompactionCalls;
import io.floe.actors.compaction.message.CompactionMessage;
import io.floe.actors.replication.OutputPuller;
import io.floe.consensus.compaction.CopyReport;
import io.floe.consensus.compaction.CopyRequest;
import io.floe.model.NodeId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/// Takes the calls of [CompactionCalls] and passes them to the actors.
public final class CompactionServer {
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

  /// Takes calls from now on.
  public void serve() {
    parts.calls().peers().serve(CompactionCalls.CALL.asyncHandler(this::answer));
  }

  private CompletionStage<Optional<CompactionMessage>> answer(
      NodeId from, CompactionMessage message) {
    CompletableFuture<Optional<CompactionMessage>> response = new CompletableFuture<>();
    Consumer<CompactionMessage> answer = given -> response.complete(Optional.of(given));
    switch (message) {
      case CompactionMessage.Start start -> compactor.tell(new Compactor.Start(start, answer));
      case CompactionMessage.Describe describe ->
          compactor.tell(new Compactor.Describe(describe.partitions(), answer));
      case CompactionMessage.AskSpace _ ->
          withSpareBytes(bytes -> answer.accept(new CompactionMessage.Space(bytes)));
      case CompactionMessage.Copy(CopyRequest copy) -> {
        withSpareBytes(bytes -> puller.tell(new OutputPuller.Requested(from, copy, bytes)));
        response.complete(Optional.empty());
      }
      case CompactionMessage.Report(CopyReport report) -> {
        compactor.tell(new Compactor.Reported(report));
        response.complete(Optional.empty());
      }
      case CompactionMessage.Started _, CompactionMessage.Described _, CompactionMessage.Space _ ->
          response.complete(Optional.empty());
    }
    return response;
  }

  private void withSpareBytes(Consumer<Long> use) {
    parts.mayBlock().execute(() -> use.accept(parts.spareBytes()));
  }
}
