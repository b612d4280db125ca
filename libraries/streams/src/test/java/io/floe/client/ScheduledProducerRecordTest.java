package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScheduledProducerRecordTest {
  @Test
  void aRecordHasOneTimeBesideItsOwnHeaders() {
    ProducerRecord<String, String> record =
        ProducerRecord.<String, String>of("t", "v")
            .withHeaders(List.of(Header.of("h", "1")))
            .deliverAt(Instant.ofEpochSecond(1_769_860_800));
    assertThat(record.headers()).hasToString("[h=1, floe.deliver.at=2026-01-31T12:00:00Z]");
    assertThat(record.deliverAfter(Duration.ofMinutes(30)).headers())
        .hasToString("[h=1, floe.deliver.after=PT30M]");
    assertThatThrownBy(() -> record.deliverAfter(Duration.ofMillis(-1)))
        .hasMessageContaining("negative");
  }
}
