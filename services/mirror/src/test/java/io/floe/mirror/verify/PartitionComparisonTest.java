package io.floe.mirror.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A side is written as `offset:key=value` words; a value of `-` is a tombstone.
final class PartitionComparisonTest {
  private static final class Side implements RecordReader {
    private final List<Entry> entries = new ArrayList<>();
    private Iterator<Entry> range;

    Side(String records) {
      for (String word : records.split(" ", -1)) {
        String[] parts = word.split("[:=]", -1);
        entries.add(
            new Entry(
                Long.parseLong(parts[0]),
                0,
                false,
                bytes(parts[1]),
                parts[2].equals("-") ? null : bytes(parts[2]),
                List.of()));
      }
    }

    private static ByteBuffer bytes(String text) {
      return StandardCharsets.UTF_8.encode(text);
    }

    @Override
    public void seek(long from, long to) {
      range =
          entries.stream().filter(each -> from <= each.offset() && each.offset() < to).iterator();
    }

    @Override
    public Entry next() {
      return range.hasNext() ? range.next() : null;
    }
  }

  private static PartitionComparison comparison(String source, String local, int keysMax) {
    return new PartitionComparison(new Side(source), new Side(local), keysMax, _ -> {});
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      0:a=1 2:b=2 10:x=1 | 0:a=1 2:b=2 |
      0:a=1 2:b=2        | 0:a=1       | offset 2 has a record only at the source
      0:a=1              | 0:a=1 1:b=2 | offset 1 has a record only here
      0:a=1              | 0:b=1       | the record at offset 0 differs in its key
      0:a=1              | 0:a=-       | the record at offset 0 differs in its value
      """)
  void aPlainTopicHasTheSameRecords(String source, String local, String difference) {
    assertThat(comparison(source, local, 9).plain(0, 10)).isEqualTo(difference);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      0:a=1 1:b=1 2:a=2  | 1:b=1 2:a=2       |
      1:b=1              | 0:a=1 1:b=1 2:a=- |
      1:b=1 12:a=2       | 0:a=1 1:b=1       |
      1:b=1              | 0:a=1 1:b=1       | a key's last value is deleted at the source and at offset 0 here
      0:a=1 1:b=1 2:a=-  | 0:a=1 1:b=1       | a key's last value is deleted at the source and at offset 0 here
      0:a=1 1:b=1 2:a=2  | 0:a=1 1:b=1       | a key's last value is at offset 2 at the source and at offset 0 here
      0:a=1 1:b=1 2:a=2  | 0:a=9 1:b=1 2:a=2 | the record at offset 0 differs in its value
      """)
  void aCompactedTopicHasTheSameLastValuesHoweverFewKeysFit(
      String source, String local, String difference) {
    for (int keysMax : List.of(1, 9)) {
      assertThat(comparison(source, local, keysMax).compacted(0, 10, () -> 20))
          .isEqualTo(difference);
    }
  }
}
