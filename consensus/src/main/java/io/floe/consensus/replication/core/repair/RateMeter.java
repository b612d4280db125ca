package io.floe.consensus.replication.core.repair;

/// Keeps transfers that share a rate below it, whatever their number and size.
///
/// Bytes are charged once they have been transferred, and time pays for them at the rate. Before
/// each read, a transfer takes a [#ticket] and waits until everything that was charged before the
/// ticket is paid for. The debt outlives the transfer that caused it, so many small segments take
/// as long as one large one. Later charges do not delay a ticket, so no transfer starves. Each
/// concurrent transfer can be one read ahead of the rate.
///
/// Units: nanoseconds of a clock that does not go back. Thread-safety: none.
public final class RateMeter {
  private static final int READ_BYTES_MAX = 1 << 20;

  /// Reads are this small a part of a second's bytes, so that a low rate has no long bursts.
  private static final int READS_PER_SECOND = 8;

  /// Unused time that is saved. Timers fire late, which would otherwise lower the rate.
  private static final double CREDIT_SECONDS = 0.05;

  private long bytesPerSecond;
  private long chargedBytes;

  /// The charged bytes that time has not paid for; negative for a credit.
  private double debtBytes;

  private long updatedNanos;

  public RateMeter(long bytesPerSecond, long nowNanos) {
    this.bytesPerSecond = requirePositive(bytesPerSecond);
    this.updatedNanos = nowNanos;
  }

  private static long requirePositive(long bytesPerSecond) {
    if (bytesPerSecond < 1) {
      throw new IllegalArgumentException("a rate of " + bytesPerSecond + " bytes per second");
    }
    return bytesPerSecond;
  }

  /// Changes the rate, also for tickets that are waiting.
  public void setRate(long newBytesPerSecond, long nowNanos) {
    advance(nowNanos);
    bytesPerSecond = requirePositive(newBytesPerSecond);
  }

  /// How many bytes one read should ask for.
  public int readBytes() {
    return readBytes(bytesPerSecond);
  }

  static int readBytes(long bytesPerSecond) {
    return Math.clamp(bytesPerSecond / READS_PER_SECOND, 1, READ_BYTES_MAX);
  }

  public void charge(long sizeBytes, long nowNanos) {
    advance(nowNanos);
    chargedBytes += sizeBytes;
    debtBytes += (double) sizeBytes;
  }

  /// A place in the queue, behind all bytes that have been charged.
  public long ticket() {
    return chargedBytes;
  }

  /// How long the holder of a ticket has to wait at the present rate; 0 if it may read.
  public long pauseNanos(long ticket, long nowNanos) {
    advance(nowNanos);
    double aheadBytes = debtBytes - (double) (chargedBytes - ticket);
    return (long) Math.ceil(Math.max(0, aheadBytes) * 1e9 / (double) bytesPerSecond);
  }

  private void advance(long nowNanos) {
    double seconds = (double) (nowNanos - updatedNanos) / 1e9;
    double rate = (double) bytesPerSecond;
    debtBytes = Math.max(-rate * CREDIT_SECONDS, debtBytes - rate * seconds);
    updatedNanos = nowNanos;
  }
}
