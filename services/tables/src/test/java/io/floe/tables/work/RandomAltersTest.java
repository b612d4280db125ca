package io.floe.tables.work;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A table equals a model of its source after random changes and `ALTER`s, without a warning.
final class RandomAltersTest {
  /// Each can become any later one.
  private static final List<String> TYPES = List.of("int32", "12.2", "16.4", "string");

  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");

  private static final class Column {
    String name;
    int type;
  }

  private final List<Column> columns = new ArrayList<>();
  private final Map<Integer, Map<Column, Object>> rows = new TreeMap<>();
  private Random random;
  private MemorySource source;

  @ParameterizedTest
  @ValueSource(longs = {1, 4, 6})
  void equalsItsSource(long seed, @TempDir Path directory) {
    random = new Random(seed);
    MemoryTopic topic = new MemoryTopic(directory, 3, "floe.table=debezium");
    source = new MemorySource(topic);
    for (int round = 0; round < 5; round++) {
      for (int step = random.nextInt(5); step >= 0; step--) {
        alter();
        for (int i = random.nextInt(3); i >= 0; i--) {
          put(random.nextInt(12));
        }
      }
      topic.limit(random.nextBoolean() ? 3_000 : 1 << 20, 100, 1 << 20, 3);
      topic.drain();
      topic.maintain();

      String[] names =
          Stream.concat(Stream.of("id"), columns.stream().map(each -> each.name))
              .toArray(String[]::new);
      assertThat(topic.rows(names)).containsExactlyInAnyOrderElementsOf(expected());
      assertThat(topic.worker.committed().contents().warnings()).isEmpty();
      assertThat(topic.verify()).isEmpty();
    }
  }

  private void alter() {
    List<String> free = new ArrayList<>(NAMES);
    columns.forEach(each -> free.remove(each.name));
    int at = random.nextInt(Math.max(1, columns.size()));
    int kind = columns.size() < 2 ? 0 : random.nextInt(4);
    if (kind == 0 && !free.isEmpty()) {
      Column added = new Column();
      added.name = free.get(random.nextInt(free.size()));
      columns.add(added);
    } else if (kind == 1) {
      columns.remove(at);
    } else if (kind == 2 && !free.isEmpty() && at < columns.size() - 1) {
      columns.get(at).name = free.get(random.nextInt(free.size()));
    } else if (columns.get(at).type < TYPES.size() - 1) {
      Column column = columns.get(at);
      column.type = random.nextInt(column.type + 1, TYPES.size());
      rows.values().forEach(row -> row.computeIfPresent(column, (_, old) -> as(column, old)));
    }
    source.columns(
        columns.stream()
            .map(each -> each.name + " " + TYPES.get(each.type))
            .toArray(String[]::new));
  }

  private static Object as(Column column, Object number) {
    return column.type == TYPES.size() - 1
        ? number.toString()
        : new BigDecimal(number.toString()).setScale(2 * column.type);
  }

  private void put(int id) {
    Map<Column, Object> row = new HashMap<>();
    columns.forEach(each -> row.put(each, as(each, random.nextInt(1_000))));
    rows.put(id, row);
    source.put(id, columns.stream().map(row::get).toArray());
  }

  private List<String> expected() {
    return rows.entrySet().stream()
        .map(
            row ->
                row.getKey()
                    + columns.stream()
                        .map(column -> "@" + row.getValue().get(column))
                        .collect(Collectors.joining()))
        .toList();
  }
}
