package io.floe.gateway.kafka;

import io.floe.api.Caller;
import io.floe.api.admin.Loggers;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// Two loggers that log nothing.
final class MemoryLoggers implements Loggers {
  static final Map<String, String> AT_START = Map.of(ROOT, "WARN", "io.floe", "INFO");

  private final SortedMap<String, String> levels = new ConcurrentSkipListMap<>(AT_START);

  @Override
  public SortedMap<String, String> levels() {
    return levels;
  }

  @Override
  public void set(Caller caller, String logger, String level) {
    levels.put(logger, level);
  }

  @Override
  public void reset(Caller caller, String logger) {
    levels.put(logger, AT_START.get(logger));
  }
}
