package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

final class SupportedApisTest {
  /// `key:oldest-newest`, as recorded from a node of release f4bb073f.
  private static final String RELEASED =
      """
      0:0-13 1:4-18 2:1-11 3:0-13 8:2-10 9:1-10 10:0-6 11:0-9 12:0-4 13:0-5
      14:0-5 15:0-6 16:0-5 18:0-4 19:2-7 20:1-6 21:0-2 22:0-5 23:2-4 29:1-3
      30:1-3 31:1-3 32:1-4 33:0-2 35:1-5 37:0-3 42:0-2 43:0-2 44:0-1 45:0-1
      46:0-0 47:0-0 48:0-1 49:0-1 50:0-0 55:0-2 60:0-2 64:0-0 68:0-1 69:0-1
      74:0-1 75:0-0 80:0-1 88:0-0 89:0-0
      """;

  private static final String ADDED_SINCE =
      "24:0-3 25:0-4 26:0-5 27:1-2 28:0-5 61:0-0 65:0-0 66:0-2 51:0-0"
          + " 76:1-1 77:1-1 78:1-2 79:1-2 90:0-1 91:0-0 92:0-0";

  @Test
  void advertisesExactlyTheReleasedAndAddedVersions() throws Exception {
    try (GatewayFixture fixture = GatewayFixture.start();
        RawClient client = new RawClient(fixture.port())) {
      ApiVersionsResponseData data = client.call(ApiKeys.API_VERSIONS, 3, Requests.apiVersions());
      assertThat(
              data.apiKeys().stream()
                  .map(api -> api.apiKey() + ":" + api.minVersion() + "-" + api.maxVersion()))
          .containsExactlyInAnyOrder((RELEASED + ADDED_SINCE).split("\\s+"));
    }
  }

  @Test
  void kafkasLibraryHasEveryServedVersionAsAStableOne() {
    for (ApiKeys api : SupportedApis.all()) {
      assertThat(SupportedApis.oldest(api))
          .as(api.name)
          .isGreaterThanOrEqualTo(api.oldestVersion());
      assertThat(SupportedApis.newest(api))
          .as(api.name)
          .isLessThanOrEqualTo(api.latestVersion(false));
    }
  }
}
