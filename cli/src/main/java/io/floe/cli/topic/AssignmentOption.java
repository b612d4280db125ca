package io.floe.cli.topic;

import io.floe.adminclient.TopicAdmin;
import io.floe.cli.output.CommandFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The value of `--replica-assignment`, in the syntax of `kafka-topics`: `1:2,2:3` gives partition
/// 0 the nodes 1 and 2, and partition 1 the nodes 2 and 3.
///
/// @param partitions the node ids of each partition; empty where the value says `auto`
record AssignmentOption(List<List<Integer>> partitions) {
  static final String NAME = "--replica-assignment";

  private static final String AUTOMATIC = "auto";
  private static final Pattern NODES = Pattern.compile("\\d{1,9}(?: *: *\\d{1,9})*+");

  /// Errors: [CommandFailure] for a malformed value.
  static AssignmentOption parse(String value, boolean isAutomaticAllowed) {
    List<List<Integer>> partitions = new ArrayList<>();
    for (String item : value.split(",", -1)) {
      String nodes = item.strip();
      if (isAutomaticAllowed && nodes.equals(AUTOMATIC)) {
        partitions.add(List.of());
      } else if (NODES.matcher(nodes).matches()) {
        partitions.add(
            Arrays.stream(nodes.split(":", -1)).map(id -> Integer.valueOf(id.strip())).toList());
      } else {
        throw CommandFailure.usage(
            "%s: '%s' for partition %d is not a list of node ids such as 1:2:3%s"
                .formatted(NAME, nodes, partitions.size(), isAutomaticAllowed ? ", or auto" : ""));
      }
    }
    return new AssignmentOption(partitions);
  }

  /// Applies the value to an existing topic. A single `auto` stands for all its partitions.
  void alter(TopicAdmin topics, String topic) {
    if (partitions.equals(List.of(List.of()))) {
      topics.unassign(topic, List.of());
      return;
    }
    int count = topics.existing(topic).partitions();
    if (count != partitions.size()) {
      throw CommandFailure.usage(
          "%s: the value has %d entries, but topic %s has %d partitions"
              .formatted(NAME, partitions.size(), topic, count));
    }
    Map<Integer, List<Integer>> assigned = new TreeMap<>();
    List<Integer> automatic = new ArrayList<>();
    for (int index = 0; index < count; index++) {
      if (partitions.get(index).isEmpty()) {
        automatic.add(index);
      } else {
        assigned.put(index, partitions.get(index));
      }
    }
    if (!assigned.isEmpty()) {
      topics.reassign(topic, assigned);
    }
    if (!automatic.isEmpty()) {
      topics.unassign(topic, automatic);
    }
  }
}
