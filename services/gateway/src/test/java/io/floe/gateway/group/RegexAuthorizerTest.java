package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.floe.api.security.Security;
import java.util.List;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.server.authorizer.Authorizer;
import org.junit.jupiter.api.Test;

final class RegexAuthorizerTest {
  @Test
  void decidesNothingForTheHeartbeatOfANativeMember() {
    try (Metrics metrics = new Metrics()) {
      Authorizer authorizer = RegexAuthorizer.plugin(Security.TRUSTED.access(), metrics).get();
      RequestContext context = GroupRpc.context(ApiKeys.CONSUMER_GROUP_HEARTBEAT, (short) 1);

      assertThatIllegalStateException().isThrownBy(() -> authorizer.authorize(context, List.of()));
    }
  }
}
