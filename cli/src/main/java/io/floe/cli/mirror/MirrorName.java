package io.floe.cli.mirror;

import io.floe.cli.output.CommandFailure;
import io.floe.model.mirror.MirrorSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Parameters;

/// The first parameter of a command about one mirror.
class MirrorName {
  static final String ALL = "/v1/mirrors";

  @Parameters(index = "0", paramLabel = "MIRROR", description = "The mirror's name.")
  String name = "";

  String path() {
    String problem = MirrorSpec.nameProblem("the mirror's name", name);
    if (problem != null) {
      throw CommandFailure.usage(problem);
    }
    return ALL + "/" + name;
  }

  /// With some of its topics.
  static final class WithTopics extends MirrorName {
    @Parameters(
        index = "1..*",
        paramLabel = "TOPIC",
        description = "Only these topics; by default all that are not promoted.")
    List<String> topics = new ArrayList<>();

    Map<String, List<String>> body() {
      return Map.of("topics", topics);
    }
  }
}
