package io.floe.multijvm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// The traces that real nodes wrote, one file for each life of a node, as one trace in the order of
/// the machine's clock.
final class RaftTraces {
  private static final ObjectMapper JSON = new ObjectMapper();

  private RaftTraces() {}

  private record Line(long nanos, String life, ObjectNode json) {}

  /// The lines of `spec/README.md`, header first. The founders are all nodes that there are; late
  /// are those whose first log is empty.
  static List<String> merge(Path directory) throws IOException {
    List<Line> lines = new ArrayList<>();
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files = all.sorted().toList();
    }
    for (Path file : files) {
      for (String text : Files.readAllLines(file)) {
        ObjectNode json = (ObjectNode) JSON.readTree(text);
        lines.add(new Line(json.path("nanos").asLong(), file.toString(), json));
      }
    }
    lines.sort(Comparator.comparingLong(Line::nanos));

    ObjectNode header = JSON.createObjectNode();
    header.put("format", "floe-raft-trace/1");
    // The founder opens a session and sets the feature level.
    header.put("foundingCommands", 2);
    ArrayNode founders = header.putArray("founders");
    ArrayNode late = header.putArray("late");
    Set<String> known = new HashSet<>();
    List<String> merged = new ArrayList<>();
    // Numbers of lines grow over the lives of a node: they are counted anew.
    Map<String, Map<Long, Integer>> numbers = new HashMap<>();
    for (Line line : lines) {
      JsonNode node = line.json().path("node");
      if (known.add(node.asText())) {
        founders.add(node);
        if (line.json().path("lastIndex").asLong() == 0) {
          late.add(node);
        }
      }
      Map<Long, Integer> ofLife = numbers.computeIfAbsent(line.life(), life -> new HashMap<>());
      int number = merged.size() + 2;
      ofLife.put(line.json().path("seq").asLong(), number);
      line.json().put("seq", number);
      line.json().remove("nanos");
      if (line.json().has("upTo")) {
        long upTo = line.json().path("upTo").asLong();
        line.json().put("upTo", ofLife.getOrDefault(upTo, 0));
      }
      merged.add(line.json().toString());
    }
    merged.addFirst(header.toString());
    return merged;
  }
}
