package io.floe.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ObjectKeyTest {
  private static final String PARTITION = "a-B_9/00000000-0000-0005-0000-000000000006/3/";

  @Test
  void keepsItsText() {
    PartitionId partition = new PartitionId(new TopicId(new UUID(5, 6)), 3);
    ObjectKey key = new ObjectKey("a-B_9", partition, new SegmentId(17), 2, 255);
    ObjectKey negative = new ObjectKey("a-B_9", partition, new SegmentId(17), 0, -1);

    assertThat(key).hasToString(PARTITION + "17-2-00000000000000ff");
    assertThat(ObjectKey.parse(key.toString())).contains(key);
    assertThat(ObjectKey.parse(negative.toString())).contains(negative);
  }

  /// A sweep deletes only what parses.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a-B_9/cluster",
        PARTITION + "017-2-00000000000000ff",
        PARTITION + "0-2-00000000000000ff",
        PARTITION + "17-99999999999999999999-00000000000000ff",
        PARTITION + "17-2-00000000000000ff.bak"
      })
  void refusesOtherTexts(String text) {
    assertThat(ObjectKey.parse(text)).isEmpty();
  }
}
