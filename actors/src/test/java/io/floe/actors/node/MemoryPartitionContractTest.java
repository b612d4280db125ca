package io.floe.actors.node;

import io.floe.actors.log.LogService;
import io.floe.api.log.PartitionLog;
import io.floe.testsupport.log.CoordinatingLog;
import org.junit.jupiter.api.AfterAll;

/// The partition in memory that other modules' tests use.
final class MemoryPartitionContractTest extends PartitionLogContract {
  private final CoordinatingLog log = new CoordinatingLog();

  @AfterAll
  void stop() {
    log.close();
  }

  @Override
  LogService node() {
    return log;
  }

  @Override
  PartitionLog createTopic() {
    log.create(name, 1);
    return log.memory(name, 0);
  }

  @Override
  void deleteTopic() {
    log.deleteTopic(name);
  }

  @Override
  void deleteBelow(long offset) {
    log.memory(name, 0).deleteBelow(offset);
  }

  @Override
  PartitionLog beginEpoch() {
    log.memory(name, 0).newEpoch();
    return partition;
  }
}
