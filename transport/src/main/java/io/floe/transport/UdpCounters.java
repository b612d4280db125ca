package io.floe.transport;

import java.util.concurrent.atomic.AtomicLong;

/// Counts the datagrams that carry frames, over all restarts of the driver.
///
/// Thread-safety: one driver's thread writes, any thread reads.
final class UdpCounters {
  private final AtomicLong datagrams = new AtomicLong();
  private final AtomicLong calls = new AtomicLong();

  void countSend(int datagramCount) {
    datagrams.setRelease(datagrams.getPlain() + datagramCount);
    calls.setRelease(calls.getPlain() + 1);
  }

  long datagramsSent() {
    return datagrams.get();
  }

  long sendCalls() {
    return calls.get();
  }
}
