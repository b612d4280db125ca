package io.floe.consensus.transaction;

/// Which partition of `__transaction_state` coordinates a transactional id or a producer id.
///
/// A transactional producer id names its partition, so that a data partition knows whom to ask:
///
/// ```
///   63        53  52  51        45 44                  0
///   +-----------+---+-------------+--------------------+
///   |     0     | 1 |  partition  |      sequence      |
///   +-----------+---+-------------+--------------------+
/// ```
///
/// Idempotent producers' ids count up from 0 and never reach bit 52. All ids stay below 2^53, so
/// JSON readers keep them exact.
public final class Coordinators {
  public static final int PARTITIONS_MAX = 128;

  private static final int SEQUENCE_BITS = 45;
  private static final long TRANSACTIONAL = 1L << 52;
  private static final int SEQUENCE_BITS_PER_EPOCH = 14;

  private Coordinators() {}

  /// The partition of a transactional id, chosen as Kafka does.
  public static int partitionOf(String transactionalId, int partitions) {
    int hash = transactionalId.hashCode();
    return (hash == Integer.MIN_VALUE ? 0 : Math.abs(hash)) % partitions;
  }

  /// The partition that issued a producer id, or -1 if the id is not transactional.
  public static int partitionOf(long producerId) {
    return producerId >>> 52 == 1 ? (int) ((producerId - TRANSACTIONAL) >>> SEQUENCE_BITS) : -1;
  }

  static long producerId(int partition, long sequence) {
    return TRANSACTIONAL | (long) partition << SEQUENCE_BITS | sequence;
  }

  static long sequenceOf(long producerId) {
    return producerId & ((1L << SEQUENCE_BITS) - 1);
  }

  /// The lowest sequence that a coordinator issues. It rises with the leader epoch, so that ids are
  /// unlikely to repeat even after a forced seal has lost the end of the log.
  static long firstSequence(int coordinatorEpoch) {
    return (long) coordinatorEpoch << SEQUENCE_BITS_PER_EPOCH;
  }
}
