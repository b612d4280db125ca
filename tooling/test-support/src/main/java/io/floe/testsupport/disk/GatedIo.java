package io.floe.testsupport.disk;

import io.floe.storage.io.StorageFile;
import io.floe.storage.io.StorageIo;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;

/// A [StorageIo] that submits a sync only when a [SyncGate] lets it pass.
///
/// Thread-safety and ownership: as [StorageIo]; closes the one behind it.
final class GatedIo extends ForwardingIo {
  private final SyncGate gate;
  private final Deque<HeldSync> held = new ArrayDeque<>();

  private record HeldSync(StorageFile file, long operation, long ticket) {}

  GatedIo(StorageIo io, SyncGate gate) {
    super(io);
    this.gate = gate;
  }

  @Override
  public void write(StorageFile file, long position, MemorySegment source, long operation) {
    gate.onWrite(source);
    super.write(file, position, source, operation);
  }

  @Override
  public void sync(StorageFile file, long operation) {
    Long ticket = gate.tryHold(file.path(), this::wake);
    if (ticket == null) {
      super.sync(file, operation);
    } else {
      held.add(new HeldSync(file, operation, ticket));
    }
  }

  @Override
  public int reap(Completion completion, long waitNanos) {
    while (!held.isEmpty() && gate.isReleased(held.getFirst().ticket())) {
      HeldSync sync = held.removeFirst();
      super.sync(sync.file(), sync.operation());
    }
    return super.reap(completion, waitNanos);
  }
}
