package io.floe.cli.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.actors.node.HostPort;
import io.floe.cli.output.CommandFailure;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class NativeEdgeTest {
  private static final HostPort CLUSTER = new HostPort("10.0.0.1", 25520);

  private static @Nullable HostPort wanted(String listen) {
    return NativeEdge.wanted(ConfigOverrides.apply(Map.of(NativeEdge.LISTEN, listen)), CLUSTER);
  }

  /// Another host might be one that the other nodes cannot reach; a fixed port would be taken by
  /// the next node on the machine.
  @Test
  void listensOnAFreePortWhereOtherNodesReachTheNodeUnlessItIsToldMore() {
    HostPort byDefault = NativeEdge.wanted(ConfigOverrides.apply(Map.of()), CLUSTER);
    assertThat(byDefault).isEqualTo(new HostPort("10.0.0.1", 0));
    assertThat(wanted("0.0.0.0:9094")).isEqualTo(new HostPort("0.0.0.0", 9094));
    assertThat(wanted("off")).isNull();
  }

  @Test
  void saysWhatAnAddressLooksLike() {
    assertThatThrownBy(() -> wanted("no"))
        .isInstanceOf(CommandFailure.class)
        .hasMessage("--native, floe.native.listen: 'no' is not HOST:PORT, nor off");
  }
}
