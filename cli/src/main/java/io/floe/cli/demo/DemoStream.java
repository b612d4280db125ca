package io.floe.cli.demo;

import io.floe.adminclient.RemoteException;
import io.floe.adminclient.RemoteProducer;
import io.floe.cli.check.History;
import io.floe.cli.demo.DemoCommand.DemoRecord;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Sends as fast as the producer takes it, and notes every fate.
final class DemoStream {
  private final History history;
  private final int partitions;
  private final int recordBytes;
  private final AtomicLong sent = new AtomicLong();
  private final AtomicLong settled = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicReference<@Nullable RemoteException> firstFailure = new AtomicReference<>();
  private final AtomicLongArray lastAckNanos;
  private volatile boolean isStopped;

  DemoStream(History history, int partitions, int recordBytes) {
    this.history = history;
    this.partitions = partitions;
    this.recordBytes = recordBytes;
    lastAckNanos = new AtomicLongArray(partitions);
  }

  /// When a partition acknowledged something for the last time.
  long lastAckNanos(int partition) {
    return lastAckNanos.get(partition);
  }

  void send(RemoteProducer producer, String topic) {
    for (long i = 0; !isStopped && firstFailure.get() == null; i++) {
      // A run of one partition fills a batch; one record each in turn would do as well.
      int partition = (int) (i / 32 % partitions);
      long number = history.send(partition);
      sent.incrementAndGet();
      var _ =
          producer
              .send(
                  topic,
                  partition,
                  null,
                  DemoRecord.bytes(partition, number, recordBytes),
                  List.of(),
                  -1)
              .whenComplete(
                  (position, failure) -> {
                    if (failure == null) {
                      history.acknowledged(partition, number, position.offset());
                      lastAckNanos.set(partition, System.nanoTime());
                    } else {
                      failed.incrementAndGet();
                      firstFailure.compareAndSet(
                          null,
                          failure instanceof RemoteException remote
                              ? remote
                              : new RemoteException(
                                  failure.toString(), RemoteException.Kind.FAILED, failure));
                    }
                    settled.incrementAndGet();
                  });
    }
  }

  void stop() {
    isStopped = true;
  }

  /// The callbacks of the last records may still run when the producer has flushed.
  void awaitFates() throws InterruptedException {
    while (settled.get() < sent.get()) {
      Thread.sleep(1);
    }
  }

  long sent() {
    return sent.get();
  }

  long failed() {
    return failed.get();
  }

  @Nullable RemoteException firstFailure() {
    return firstFailure.get();
  }
}
