package io.floe.actors.partition;

import io.floe.actors.replication.WriterInbox;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import org.apache.pekko.actor.typed.ActorRef;

/// Turns the followers' frames into messages to a [SegmentWriter].
record FollowerMessages(ActorRef<SegmentWriterCommand> self) implements WriterInbox {
  @Override
  public void onAck(NodeId from, StoreIncarnation store, long incarnation, long endOffset) {
    self.tell(
        new SegmentWriterCommand.Followed(
            from, new FollowerEvent.Acked(store, incarnation, endOffset)));
  }

  @Override
  public void onMessage(NodeId from, ReplicationMessage.OfSegment message) {
    switch (message) {
      case ReplicationMessage.Nack m -> followed(from, new FollowerEvent.Nacked(m));
      case ReplicationMessage.Status m -> followed(from, new FollowerEvent.StatusTold(m));
      case ReplicationMessage.Fenced m -> followed(from, new FollowerEvent.FencedTold(m));
      case ReplicationMessage.LeadershipReply m ->
          self.tell(new SegmentWriterCommand.LeadershipAnswered(from, m));
      default -> {}
    }
  }

  private void followed(NodeId from, FollowerEvent event) {
    self.tell(new SegmentWriterCommand.Followed(from, event));
  }

  @Override
  public void onSession(NodeId peer, boolean isOpen) {
    followed(peer, isOpen ? new FollowerEvent.SessionOpened() : new FollowerEvent.SessionClosed());
  }
}
