package io.floe.actors.partition;

import io.floe.storage.DurabilityListener;
import io.floe.storage.StoreException;
import org.apache.pekko.actor.typed.ActorRef;

/// Turns the callbacks of the store's thread into messages to a [SegmentWriter].
record StoreMessages(ActorRef<SegmentWriterCommand> self) implements DurabilityListener {
  @Override
  public void onDurable(long endOffset) {
    self.tell(new SegmentWriterCommand.Durable(endOffset));
  }

  @Override
  public void onSpace() {
    self.tell(SegmentWriterCommand.Space.SPACE);
  }

  @Override
  public void onFailed(StoreException cause) {
    self.tell(new SegmentWriterCommand.Failed(cause));
  }
}
