package io.floe.gateway.group;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.api.spi.GroupsProvider;

/// Lets nodes that know nothing of this module have its [ConsumerGroups]. Named in
/// `META-INF/services`.
public final class CoordinatorOfNode implements GroupsProvider {
  @Override
  public Runnable start(LogService log, Config config) {
    return ConsumerGroups.start(log, GroupSettings.of(config))::close;
  }
}
