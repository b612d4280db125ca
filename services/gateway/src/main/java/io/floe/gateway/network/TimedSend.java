package io.floe.gateway.network;

import java.io.IOException;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;
import org.jspecify.annotations.Nullable;

/// An answer that knows how quickly it is read.
final class TimedSend implements Send {
  private final Send answer;
  private final Pace pace;
  private final @Nullable TlsWriter tls;
  private long writtenBytes;

  /// @param tls null for plaintext
  TimedSend(Send answer, Pace pace, @Nullable TlsWriter tls) {
    this.tls = tls;
    this.answer = answer;
    this.pace = pace;
  }

  double behindSeconds(long nowNanos) {
    return pace.behindSeconds(writtenBytes, nowNanos);
  }

  @Override
  public boolean completed() {
    return answer.completed();
  }

  @Override
  public long writeTo(TransferableChannel channel) throws IOException {
    long written = answer.writeTo(tls == null ? channel : tls);
    writtenBytes += written;
    return written;
  }

  @Override
  public long size() {
    return answer.size();
  }
}
