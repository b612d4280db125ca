package io.floe.actors.transaction;

import com.typesafe.config.Config;
import io.floe.consensus.transaction.CoordinatorSettings;

/// The section `floe.transactions`, whose ranges `NodeSettingsCheck` checks.
///
/// @param partitions of `__transaction_state`, if this node creates it
/// @param skipsDamage whether a load continues after records that no replica has intact
public record TransactionSettings(
    int partitions, int replicationFactor, boolean skipsDamage, CoordinatorSettings coordinator) {
  /// The longest string of Kafka's protocol.
  public static final int ID_BYTES_LIMIT = Short.MAX_VALUE;

  /// The record of a transaction with this many partitions, each of another topic, is below 1 MB.
  public static final int PARTITIONS_LIMIT = 30_000;

  /// Markers take milliseconds. After this time a partition is failing over.
  private static final long HOLD_MILLIS = 1_000;

  public static TransactionSettings of(Config config) {
    Config section = config.getConfig("floe.transactions");
    return new TransactionSettings(
        section.getInt("partitions"),
        section.getInt("replication-factor"),
        section.getBoolean("skip-damage"),
        new CoordinatorSettings(
            Math.toIntExact(section.getDuration("max-timeout").toMillis()),
            section.getDuration("id-expiration").toMillis(),
            section.getInt("max-ids"),
            Math.toIntExact(section.getBytes("max-id-size")),
            section.getInt("max-open"),
            section.getInt("max-partitions"),
            section.getInt("max-waiting-requests"),
            HOLD_MILLIS,
            section.getBytes("checkpoint-bytes"),
            Short.MAX_VALUE));
  }
}
