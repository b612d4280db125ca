package io.floe.gateway.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.testsupport.log.MemoryLog;
import io.floe.testsupport.log.MemoryPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ShareReaderTest {
  @Test
  void aReadThatWaitsForAnotherNodeEndsAndItsLateResultIsReleased() {
    try (MemoryLog log = new MemoryLog()) {
      log.register(MemoryLog.NODE, "localhost", 9092);
      log.create("t", 1);
      MemoryPartition partition = log.memory("t", 0);
      partition.fill(1, 1);
      CompletableFuture<Boolean> peer = partition.waitForPeer();
      ShareReader reader = new ShareReader(partition, Runnable::run, Duration.ofMillis(1));

      assertThatThrownBy(() -> reader.forEach(List.of(0L), (_, _) -> true))
          .hasMessageContaining("a read took longer");
      assertThatThrownBy(() -> reader.startOffset(Duration.ofHours(1)).join())
          .hasMessageContaining("a read took longer");

      peer.complete(true);
      assertThat(partition.reads).hasValue(1);
      assertThat(log.openSlices()).isZero();
    }
  }
}
