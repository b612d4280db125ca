package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.node;
import static io.floe.consensus.metadata.core.MetadataFixture.topicId;

import io.floe.consensus.metadata.core.MetadataCommand.AlterBrokerSettings;
import io.floe.consensus.metadata.core.MetadataCommand.AlterTopicConfigs;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.MetadataCommand.DeclareTopicDefaults;
import io.floe.model.NodeId;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicDefaultNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;

/// Prints logs of the commands that today's code may propose at a feature level, for [Verdicts]:
/// one that tries every topic setting, and random ones, of which every second compacts if the level
/// allows it. The arguments are the level and their number.
///
/// From level 11 on, further logs try every broker setting, and every setting at each lower level.
/// The recordings of earlier releases have none of these.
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
    if (level.isAtLeast(FeatureLevel.RELEASE_0_4)) {
      System.out.println(new CommandLogs(level).brokerSettings());
      for (int lower = 1; lower < level.number(); lower++) {
        System.out.println(new CommandLogs(FeatureLevel.of(lower)).everyName());
      }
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

  private StringJoiner brokerSettings() {
    add(new CreateTopic(topicId(2), "inheriting", 1, 3, new TreeMap<>()));
    for (String name : brokerNames()) {
      for (String value : VALUES) {
        add(new AlterBrokerSettings(null, List.of(new ConfigChange(name, value))));
      }
      add(new AlterBrokerSettings(null, List.of(new ConfigChange(name, null))));
    }
    return everyName();
  }

  /// Sets and deletes each setting in every way, with its default and the words that it allows.
  private StringJoiner everyName() {
    add(new CreateTopic(topicId(5), "named", 1, 3, new TreeMap<>()));
    for (TopicConfig config : TopicConfigRules.highest().all()) {
      for (String value : valuesOf(config)) {
        add(new AlterTopicConfigs(topicId(5), -1, List.of(new ConfigChange(config.name(), value))));
      }
    }
    for (String name : brokerNames()) {
      TopicConfig config = BrokerSettingRules.definition(name);
      for (String value : config == null ? Arrays.asList("1", null) : valuesOf(config)) {
        List<ConfigChange> change = List.of(new ConfigChange(name, value));
        add(new AlterBrokerSettings(null, change));
        add(new AlterBrokerSettings(new NodeId(0), change));
        if (value != null) {
          add(
              new DeclareTopicDefaults(
                  node(0, 100, 1).writer(), new TreeMap<>(Map.of(name, value))));
        }
      }
    }
    return log;
  }

  /// Ends with null, which deletes the setting.
  private static List<String> valuesOf(TopicConfig config) {
    Set<String> values = new LinkedHashSet<>(List.of(config.defaultValue()));
    values.addAll(config.allowed());
    values.add(null);
    return new ArrayList<>(values);
  }

  private static List<String> brokerNames() {
    List<String> names = new ArrayList<>(List.of("retention.ms", "log.retention.mss"));
    BrokerSettingRules.PER_NODE.forEach(config -> names.add(config.name()));
    for (TopicConfig config : TopicConfigRules.highest().all()) {
      TopicDefaultNames.synonyms(config).forEach(synonym -> names.add(synonym.name()));
    }
    return names;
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
