package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.Valid;
import org.junit.jupiter.api.Test;

final class ShardingJoinCheckTest {
  private final ShardingJoinCheck check = new ShardingJoinCheck();

  @Test
  void acceptsAPeerIfEitherSideLacksSharding() {
    assertThat(check.check(ConfigFactory.empty(), mode("ddata"))).isEqualTo(Valid.getInstance());
    assertThat(check.check(mode("ddata"), ConfigFactory.empty())).isEqualTo(Valid.getInstance());
  }

  @Test
  void comparesTheStoreModeIfBothSidesHaveSharding() {
    assertThat(check.check(mode("ddata"), mode("ddata"))).isEqualTo(Valid.getInstance());
    assertThat(check.check(mode("persistence"), mode("ddata"))).isInstanceOf(Invalid.class);
  }

  private static Config mode(String mode) {
    return ConfigFactory.parseString("pekko.cluster.sharding.state-store-mode = " + mode);
  }
}
