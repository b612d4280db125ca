package io.floe.gateway.group;

import io.floe.model.EssentialThreads;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;

/// The timer that Kafka's reaper thread advances. After a failure that thread only logs and ends,
/// and no session or rebalance would time out again.
@SuppressWarnings("try") // Kafka's close may throw an InterruptedException.
record EssentialTimer(Timer timer) implements Timer {
  @Override
  public boolean advanceClock(long timeoutMillis) throws InterruptedException {
    try {
      return timer.advanceClock(timeoutMillis);
    } catch (RuntimeException | Error e) {
      EssentialThreads.escalate(Thread.currentThread(), e);
      throw e;
    }
  }

  @Override
  public void add(TimerTask task) {
    timer.add(task);
  }

  @Override
  public int size() {
    return timer.size();
  }

  @Override
  public void close() throws Exception {
    timer.close();
  }
}
