package io.floe.actors.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.floe.model.DirectMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fits the memory budgets of a node into the limits of its JVM, so that the node applies
/// backpressure before it runs out of memory.
///
/// Budgets that have their default are lowered first. If that is not enough, all are lowered by the
/// same factor. Either way a warning names them. A tail cache that is set to the whole limit or
/// more is refused.
///
/// Units: bytes. Source: ADR 45.
public final class MemoryBudgets {
  private static final Logger LOG = LoggerFactory.getLogger(MemoryBudgets.class);

  private static final long MIB = 1 << 20;
  private static final String TAIL_CACHE = "floe.store.tail-cache-bytes";
  private static final List<String> OF_STORE =
      List.of(TAIL_CACHE, "floe.store.inflight-bytes-max", "floe.store.write-back-bytes");
  private static final List<String> OF_KAFKA =
      List.of("floe.gateway.request-memory", "floe.gateway.response-memory");
  private static final String TIERING_URL = "floe.tiering.url";
  private static final String NATIVE_REQUESTS = "floe.native.request-memory";

  /// A quarter of the limit, within these bounds, is left for buffers without a budget: those of
  /// the journals, of recovery, of Pekko and of sockets.
  private static final long RESERVE_MIN = 16 * MIB;

  private static final long RESERVE_MAX = 64 * MIB;

  /// Smaller defaults would make a node slow for the sake of one large setting.
  private static final double DEFAULTS_FACTOR_MIN = 1.0 / 8;

  private record Budget(String key, long bytes, boolean isDefault) {
    /// The tail cache also keeps free chunks, up to a quarter of its budget.
    double peakBytes() {
      return key.equals(TAIL_CACHE) ? 1.25 * (double) bytes : (double) bytes;
    }
  }

  private final long directLimit;
  private final long heapLimit;
  private final Consumer<String> warnings;

  MemoryBudgets(long directLimit, long heapLimit, Consumer<String> warnings) {
    this.directLimit = directLimit;
    this.heapLimit = heapLimit;
    this.warnings = warnings;
  }

  public static MemoryBudgets ofThisJvm() {
    return new MemoryBudgets(
        DirectMemory.limitBytes(), Runtime.getRuntime().maxMemory(), LOG::warn);
  }

  /// The configuration with budgets of direct memory that fit together.
  ///
  /// Errors: `IllegalArgumentException` that names the setting and the JVM flag.
  public Config fitDirect(Config config, boolean hasKafkaListener) {
    List<String> keys = new ArrayList<>(OF_STORE);
    if (config.hasPath(TIERING_URL) && !config.getString(TIERING_URL).isBlank()) {
      keys.add("floe.tiering.cache-bytes");
      keys.add("floe.tiering.transit.buffer-bytes");
    }
    if (hasKafkaListener) {
      OF_KAFKA.stream().filter(config::hasPath).forEach(keys::add);
    }
    List<Budget> wanted = keys.stream().map(key -> budget(config, key)).toList();
    long available = directLimit - Math.clamp(directLimit / 4, RESERVE_MIN, RESERVE_MAX);
    double needed = peakBytes(wanted, _ -> true);
    if (needed <= (double) available) {
      return config;
    }
    String advice =
        "-XX:MaxDirectMemorySize=%dm".formatted((long) Math.ceil((needed + RESERVE_MAX) / MIB));
    requireUsable(wanted.getFirst(), available, advice);

    // No budget can be used beyond the limit, and one that stands for "unlimited" must not crowd
    // out the others.
    List<Budget> usable =
        wanted.stream()
            .map(each -> new Budget(each.key, Math.min(each.bytes, directLimit), each.isDefault))
            .toList();
    double ofDefaults = peakBytes(usable, Budget::isDefault);
    double left = (double) available - peakBytes(usable, each -> !each.isDefault);
    boolean keepsGiven = ofDefaults > 0 && left >= DEFAULTS_FACTOR_MIN * ofDefaults;
    double factor =
        keepsGiven ? left / ofDefaults : (double) available / peakBytes(usable, _ -> true);

    Config fitted = config;
    List<String> lowered = new ArrayList<>();
    for (Budget each : usable) {
      long bytes = Math.max(1, (long) (factor * (double) each.bytes) / MIB) * MIB;
      if ((each.isDefault || !keepsGiven) && bytes < config.getBytes(each.key)) {
        fitted = fitted.withValue(each.key, ConfigValueFactory.fromAnyRef(bytes));
        lowered.add(each.key + " to " + mib(bytes));
      }
    }
    warnings.accept(
        "%s, so the node lowers %s; to keep them, start the JVM with %s"
            .formatted(describeLimit(), String.join(", ", lowered), advice));
    return fitted;
  }

  /// The configuration with a budget for the native listener's requests, which lie on the heap,
  /// that leaves two thirds of it to the rest of the node.
  public Config fitHeap(Config config) {
    long bytesMax = heapLimit / 3 / MIB * MIB;
    if (config.getBytes(NATIVE_REQUESTS) <= bytesMax) {
      return config;
    }
    warnings.accept(
        "the heap is limited to %s (-Xmx), so the node lowers %s to %s, a third of it"
            .formatted(mib(heapLimit), NATIVE_REQUESTS, mib(bytesMax)));
    return config.withValue(NATIVE_REQUESTS, ConfigValueFactory.fromAnyRef(bytesMax));
  }

  private void requireUsable(Budget tailCache, long available, String advice) {
    if (available < RESERVE_MIN) {
      throw new IllegalArgumentException(
          "%s, and a node needs at least %s; start the JVM with %s"
              .formatted(describeLimit(), mib(2 * RESERVE_MIN), advice));
    }
    if (!tailCache.isDefault && tailCache.bytes >= directLimit) {
      throw new IllegalArgumentException(
          "%s is %s, but %s; lower the setting, or start the JVM with %s"
              .formatted(TAIL_CACHE, mib(tailCache.bytes), describeLimit(), advice));
    }
  }

  private String describeLimit() {
    return "direct memory is limited to %s (by default the size of the heap)"
        .formatted(mib(directLimit));
  }

  private static Budget budget(Config config, String key) {
    String resource = config.getValue(key).origin().resource();
    return new Budget(key, config.getBytes(key), "reference.conf".equals(resource));
  }

  private static double peakBytes(List<Budget> budgets, Predicate<Budget> isCounted) {
    return budgets.stream().filter(isCounted).mapToDouble(Budget::peakBytes).sum();
  }

  private static String mib(long bytes) {
    return bytes / MIB + " MiB";
  }
}
