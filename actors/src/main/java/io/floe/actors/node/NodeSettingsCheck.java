package io.floe.actors.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigValueFactory;
import io.floe.actors.metadata.MetadataSettings;
import io.floe.actors.tiering.TieringSettings;
import io.floe.actors.transaction.TransactionSettings;
import io.floe.consensus.transaction.Coordinators;
import io.floe.model.InvalidSettingsException;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.metadata.MetadataLimits;
import io.floe.storage.StoreSettings;
import io.floe.storage.log.LogSettings;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/// Finds all mistakes in the settings of a node without starting it. It writes nothing, binds
/// nothing and looks up no host name.
public final class NodeSettingsCheck {
  private static final int RACK_LENGTH_MAX = 255;

  /// Pekko's scheduler refuses delays of more than 248 days.
  private static final Duration TIMER_MAX = Duration.ofDays(200);

  /// Still fits a `long` of nanoseconds.
  private static final Duration AGE_MAX = Duration.ofDays(100_000);

  private static final Duration MILLISECOND = Duration.ofMillis(1);

  private final NodeSettings settings;
  private final Config config;
  private final List<String> mistakes = new ArrayList<>();

  private NodeSettingsCheck(NodeSettings settings) {
    this.settings = settings;
    this.config = NodeConfig.of(settings.config());
  }

  /// One message for each mistake; empty if there is none.
  public static List<String> mistakes(NodeSettings settings) {
    NodeSettingsCheck check = new NodeSettingsCheck(settings);
    check.node();
    check.metadata();
    check.replication();
    check.partition();
    check.transactions();
    check.store();
    check.tiering();
    return List.copyOf(check.mistakes);
  }

  private void node() {
    run(() -> NodeAddresses.check(settings, NodeSettingsCheck::withoutLookup));
    run(() -> NodeIdentity.requireNumber(settings));
    int rackLength = config.getString("floe.node.rack").strip().length();
    range("floe.node.rack", rackLength, 0, RACK_LENGTH_MAX, " characters");
    duration("floe.node.start-timeout", MILLISECOND, AGE_MAX);
    duration("floe.node.drain-timeout", Duration.ZERO, AGE_MAX);
    duration("floe.metrics.refresh-interval", MILLISECOND, TIMER_MAX);
  }

  private void metadata() {
    number("floe.metadata.voters", 1);
    run(() -> MetadataSettings.foundingLevel(config.getConfig("floe.metadata")));
    duration("floe.metadata.tick", MILLISECOND, TIMER_MAX);
    number("floe.metadata.snapshot-entries", 1);
    number("floe.metadata.tail-entries", 0);
    duration("floe.metadata.replace-wiped-after", Duration.ZERO, AGE_MAX);
    Config journal = config.getConfig("floe.journal");
    run(
        () ->
            new LogSettings(
                Math.toIntExact(journal.getBytes("file-bytes")),
                Math.toIntExact(journal.getBytes("write-bytes-max")),
                Math.toIntExact(journal.getBytes("group-bytes-max")),
                journal.getInt("spare-files-max")));
    number("floe.journal.queue-capacity", 1);
    bytes("floe.journal.replay-chunk-bytes", 1, Integer.MAX_VALUE);
    number("floe.snapshot-store.max-load-attempts", 1);
  }

  private void replication() {
    Config replication = config.getConfig("floe.replication");
    run(() -> DataPlaneSettings.of(replication));
    // Again without the key, so that a missing key file hides no other mistake.
    Config open = replication.withValue("authentication", ConfigValueFactory.fromAnyRef("none"));
    run(
        () ->
            DataPlaneSettings.of(open)
                .transport(new NodeId(1), "check", new ProcessIncarnation(1), settings.data(), 0));
    duration("floe.replication.gone-after", Duration.ZERO, AGE_MAX);
    bytes("floe.replication.repair-rate", 1, Long.MAX_VALUE);
    duration("floe.replication.scrub-interval", Duration.ZERO, AGE_MAX);
    bytes("floe.replication.scrub-rate", 1, Long.MAX_VALUE);
  }

  private void partition() {
    bytes("floe.partition.pending-bytes-max", 1, Long.MAX_VALUE);
    number("floe.partition.inflight-batches-max", 1);
    bytes("floe.partition.inflight-bytes-max", 1, Long.MAX_VALUE);
    number("floe.partition.roll-queue-batches-max", 1);
    bytes("floe.partition.roll-queue-bytes-max", 1, Long.MAX_VALUE);
    duration("floe.partition.transaction-warning", MILLISECOND, AGE_MAX);
    run(() -> ConfiguredTopicDefaults.read(config.getConfig("floe")));
    duration("floe.retention.check-interval", MILLISECOND, TIMER_MAX);
    duration("floe.compaction.check-interval", MILLISECOND, TIMER_MAX);
    bytes("floe.compaction.rate", 1, Long.MAX_VALUE);
    bytes("floe.compaction.disk-reserve", 0, Long.MAX_VALUE);
    duration("floe.compaction.stuck-warning", MILLISECOND, AGE_MAX);
    duration("floe.compaction.delete-delay", Duration.ZERO, AGE_MAX);
  }

  private void transactions() {
    number("floe.transactions.partitions", 1, Coordinators.PARTITIONS_MAX);
    number("floe.transactions.replication-factor", 1);
    duration("floe.transactions.max-timeout", MILLISECOND, Duration.ofMillis(Integer.MAX_VALUE));
    duration("floe.transactions.id-expiration", MILLISECOND, AGE_MAX);
    number("floe.transactions.max-ids", 1);
    bytes("floe.transactions.max-id-size", 1, TransactionSettings.ID_BYTES_LIMIT);
    number("floe.transactions.max-open", 1);
    number("floe.transactions.max-partitions", 1, TransactionSettings.PARTITIONS_LIMIT);
    number("floe.transactions.max-waiting-requests", 1);
    bytes("floe.transactions.checkpoint-bytes", 1, Integer.MAX_VALUE);
    run(() -> config.getBoolean("floe.transactions.skip-damage"));
  }

  private void store() {
    String io = config.getString("floe.store.io");
    run(() -> StoreSettings.Io.of("floe.store.io", io));
    for (String key : List.of("floe.journal.io", "floe.snapshot-store.io")) {
      // They follow floe.store.io unless they are set.
      if (!config.getString(key).equals(io)) {
        run(() -> StoreSettings.Io.of(key, config.getString(key)));
      }
    }
    run(() -> StoreConfig.directories(settings.dataDir(), config.getConfig("floe")));
    bytes("floe.store.inflight-bytes-max", 1, Long.MAX_VALUE);
    duration("floe.store.stall-max", MILLISECOND, AGE_MAX);
    bytes("floe.store.tail-cache-bytes", 0, Long.MAX_VALUE);
    bytes("floe.store.write-back-bytes", 1, Long.MAX_VALUE);
    number("floe.store.open-files-max", 1);
    bytes("floe.store.index-interval-bytes", 1, Integer.MAX_VALUE);
    bytes("floe.store.hot-file-bytes", 0, Long.MAX_VALUE);
    number("floe.store.pool-files-max", 0);
  }

  private void tiering() {
    run(() -> TieringSettings.of(config));
    duration("floe.tiering.interval", Duration.ofSeconds(1), TIMER_MAX);
    number("floe.tiering.points-kept", 1, MetadataLimits.RESTORE_POINTS_MAX);
    duration("floe.tiering.sweep-interval", Duration.ofSeconds(1), AGE_MAX);
    bytes("floe.tiering.cache-bytes", 4L << 20, Long.MAX_VALUE);
    duration("floe.tiering.transit.linger", Duration.ofMillis(1), Duration.ofSeconds(5));
    duration("floe.tiering.transit.put-timeout", Duration.ofMillis(10), Duration.ofSeconds(10));
    bytes("floe.tiering.transit.buffer-bytes", 1L << 20, Long.MAX_VALUE);
  }

  private void number(String key, int min) {
    number(key, min, Integer.MAX_VALUE);
  }

  private void number(String key, int min, int max) {
    run(() -> range(key, config.getInt(key), min, max, ""));
  }

  private void bytes(String key, long min, long max) {
    run(() -> range(key, config.getBytes(key), min, max, " bytes"));
  }

  private void range(String key, long value, long min, long max, String unit) {
    if (value < min || value > max) {
      String limit = value < min ? "at least " + min : "at most " + max;
      mistakes.add(key + " is " + value + unit + ", must be " + limit);
    }
  }

  private void duration(String key, Duration min, Duration max) {
    run(
        () -> {
          Duration value = config.getDuration(key);
          boolean isShort = value.compareTo(min) < 0;
          if (isShort || value.compareTo(max) > 0) {
            String limit =
                isShort ? "at least " + min.toMillis() + " ms" : "at most " + max.toDays() + " d";
            mistakes.add(key + " is " + config.getString(key) + ", must be " + limit);
          }
        });
  }

  @FunctionalInterface
  private interface Step {
    void run() throws NodeStartException;
  }

  private void run(Step step) {
    List<String> found =
        InvalidSettingsException.collect(
            () -> {
              try {
                step.run();
              } catch (NodeStartException | ConfigException | ArithmeticException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
              }
            });
    found.stream().filter(mistake -> !mistakes.contains(mistake)).forEach(mistakes::add);
  }

  /// Gives each name an address of its own, because the settings may be meant for another machine.
  private static InetAddress withoutLookup(String host) {
    InetAddress literal = new HostPort(host, 0).literal();
    if (literal != null) {
      return literal;
    }
    UUID hash =
        UUID.nameUUIDFromBytes(host.toLowerCase(Locale.ROOT).getBytes(StandardCharsets.UTF_8));
    ByteBuffer address =
        ByteBuffer.allocate(16)
            .putLong(hash.getMostSignificantBits())
            .putLong(hash.getLeastSignificantBits());
    try {
      return InetAddress.getByAddress(address.array());
    } catch (UnknownHostException e) {
      throw new IllegalStateException("16 bytes are an IPv6 address", e);
    }
  }
}
