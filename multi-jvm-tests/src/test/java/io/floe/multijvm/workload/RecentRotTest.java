package io.floe.multijvm.workload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.floe.multijvm.fault.Nemesis;
import io.floe.multijvm.history.History;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

final class RecentRotTest {
  private final History history = History.inMemory();

  private static Throwable wrongChecksum() {
    MemoryRecords records =
        MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[8]));
    ByteBuffer bytes = records.buffer();
    bytes.put(bytes.limit() - 2, (byte) 1);
    return new KafkaException(
        "fetch", catchThrowable(() -> records.batches().iterator().next().ensureValid()));
  }

  @Test
  void explainsOnlyAWrongChecksumWhileBitsOfARunningNodeAreChanged() {
    assertThat(RecentRot.explains(wrongChecksum(), history.events())).isFalse();

    history.nemesis("inject", 0, "1 bits change at 2");
    assertThat(RecentRot.explains(wrongChecksum(), history.events())).isTrue();
    assertThat(RecentRot.explains(new KafkaException("other"), history.events())).isFalse();

    history.nemesis(Nemesis.PROOF, 0, "repaired");
    assertThat(RecentRot.explains(wrongChecksum(), history.events())).isFalse();

    history.nemesis("inject", 0, "2 bits change while down at 2");
    assertThat(RecentRot.explains(wrongChecksum(), history.events())).isFalse();
  }
}
