package io.floe.actors.node;

import com.typesafe.config.Config;
import java.util.List;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/// Replaces Cluster Sharding's check of a joining member, which refuses every peer that lacks the
/// sharding library, as a standalone node does. This one compares the setting only if both have it.
///
/// Turning the check off would not do: the setting would no longer be sent, and an embedded node of
/// an earlier release would refuse the join.
public final class ShardingJoinCheck extends JoinConfigCompatChecker {
  private static final String STORE_MODE = "pekko.cluster.sharding.state-store-mode";

  @Override
  public Seq<String> requiredKeys() {
    return CollectionConverters.asScala(List.of(STORE_MODE)).toList();
  }

  @Override
  public ConfigValidation check(Config theirs, Config ours) {
    return theirs.hasPath(STORE_MODE) && ours.hasPath(STORE_MODE)
        ? fullMatch(requiredKeys(), theirs, ours)
        : Valid.getInstance();
  }
}
