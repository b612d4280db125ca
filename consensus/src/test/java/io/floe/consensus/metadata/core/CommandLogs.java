package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.node;
import static io.floe.consensus.metadata.core.MetadataFixture.topicId;

import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.TreeMap;

/// Prints logs of the commands that today's code may propose at a feature level, for [Verdicts]:
/// one that tries every topic setting, and random ones, of which every second compacts if the level
/// allows it. The arguments are the level and their number.
final class CommandLogs {
  private static final int COMMANDS = 400;

  private static final List<String> VALUES =
      Arrays.asList(
          null,
          "",
          "-2",
          "-1",
          "0",
          "1",
          " 3 ",
          "4",
          "1024",
          "0.5",
          "2147483648",
          "9223372036854775807",
          "TRUE",
          "false",
          "delete",
          "compact",
          "compact,delete",
          "producer",
          "uncompressed",
          "zstd",
          "CreateTime",
          "LogAppendTime",
          "written",
          "*",
          "0:1",
          "x");

  private final FeatureLevel level;
  private final StringJoiner log = new StringJoiner(" ");
  private MetadataState state = MetadataState.EMPTY;

  private CommandLogs(FeatureLevel level) {
    this.level = level;
    add(new MetadataCommand.FoundCluster("c", level));
    for (int id = 0; id < 3; id++) {
      add(new MetadataCommand.RegisterNode(node(id, 100 + id, 1)));
    }
  }

  public static void main(String[] args) {
    FeatureLevel level = FeatureLevel.of(Integer.parseInt(args[0]));
    System.out.println(new CommandLogs(level).settings());
    for (int seed = 1; seed <= Integer.parseInt(args[1]); seed++) {
      System.out.println(new CommandLogs(level).random(seed));
    }
  }

  private StringJoiner settings() {
    List<String> names = new ArrayList<>(List.of("retention.mss", "confluent.tier.enable", ""));
    TopicConfigRules.highest().all().stream().map(TopicConfig::name).forEach(names::add);
    add(new CreateTopic(topicId(1), "__consumer_offsets", 1, 3, new TreeMap<>()));
    add(
        new AlterTopicConfigs(
            topicId(1), -1, List.of(new ConfigChange("floe.durability", "written"))));
    add(new CreateTopic(topicId(4), "__transaction_state", 1, 3, new TreeMap<>()));
    add(
        new AlterTopicConfigs(
            topicId(4), -1, List.of(new ConfigChange("floe.durability", "written"))));
    add(new CreateTopic(topicId(2), "altered", 1, 3, new TreeMap<>()));
    for (String name : names) {
      for (String value : VALUES) {
        add(new AlterTopicConfigs(topicId(2), -1, List.of(new ConfigChange(name, value))));
      }
      add(new CreateTopic(topicId(3), "created", 1, 1, new TreeMap<>(Map.of(name, "2"))));
      add(new MetadataCommand.DeleteTopic(topicId(3)));
    }
    return log;
  }

  private StringJoiner random(int seed) {
    RandomMetadata commands = new RandomMetadata(seed);
    Random random = new Random(-seed);
    RandomCompaction compaction = new RandomCompaction(seed, commands);
    boolean isCompacting = seed % 2 == 0 && level.isAtLeast(FeatureLevel.COMPACTION);
    for (int i = 0; i < COMMANDS; i++) {
      MetadataCommand command = isCompacting ? compaction.next(state) : commands.next(state);
      add(random.nextInt(4) == 0 ? mutated(command, random) : command);
    }
    return log;
  }

  /// Reaches the refusals that a careful proposer never meets.
  private static MetadataCommand mutated(MetadataCommand command, Random random) {
    byte[] bytes = CommandCodec.encode(command);
    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(3));
    try {
      return CommandCodec.decode(bytes);
    } catch (MalformedBytes unreadable) {
      return command;
    }
  }

  private void add(MetadataCommand command) {
    if (!level.isAtLeast(CommandCodec.levelOf(command))) {
      return;
    }
    log.add(HexFormat.of().formatHex(CommandCodec.encode(command)));
    if (MetadataMachine.decide(state, command) instanceof Decision.Accepted accepted) {
      for (MetadataEvent event : accepted.events()) {
        state = MetadataMachine.apply(state, event);
      }
    }
  }
}
