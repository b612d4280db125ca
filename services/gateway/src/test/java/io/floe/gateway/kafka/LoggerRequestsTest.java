package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.SecuredGateway.FIXED;
import static org.apache.kafka.common.config.ConfigResource.Type.BROKER_LOGGER;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The config resource BROKER_LOGGER.
final class LoggerRequestsTest {
  private static final String SELF = GatewayLog.NODE.toString();

  private static SecuredGateway node;

  private final MemoryLoggers loggers = new MemoryLoggers();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new SecuredGateway(directory, "");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void provideLoggers() {
    node.provideLoggers(loggers);
  }

  @Test
  void describesSetsAndDeletesLevels() throws Exception {
    assertThat(alter(SELF, false, set("io.floe", "DEBUG"), set("root", "FATAL")))
        .isEqualTo(Errors.NONE);
    var described = (DescribeConfigsResponseData) describe(SELF).data();
    assertThat(described.results().getFirst().configs())
        .allMatch(each -> each.configSource() == ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG.id())
        .map(each -> each.name() + "=" + each.value())
        .containsExactly("io.floe=DEBUG", "root=OFF");

    assertThat(alter(SELF, false, change(OpType.DELETE, "io.floe", null))).isEqualTo(Errors.NONE);
    assertThat(loggers.levels()).containsEntry("io.floe", "INFO");
    assertThat(node.changes)
        .containsExactly(
            "set-log-level io.floe=debug",
            "set-log-level root=off",
            "reset-log-level io.floe=default");
  }

  @Test
  void changesNothingForAnInvalidRequestOrAValidation() throws Exception {
    AlterableConfig valid = set("io.floe", "DEBUG");
    assertThat(alter(SELF, true, valid)).isEqualTo(Errors.NONE);
    for (AlterableConfig wrong :
        List.of(set("io.flow", "INFO"), set("root", "LOUD"), set("root", null))) {
      assertThat(alter(SELF, false, valid, wrong)).isEqualTo(Errors.INVALID_CONFIG);
    }
    for (AlterableConfig wrong :
        List.of(
            change(OpType.DELETE, "root", null),
            change(OpType.APPEND, "root", "INFO"),
            set("io.floe", "TRACE"))) {
      assertThat(alter(SELF, false, valid, wrong)).isEqualTo(Errors.INVALID_REQUEST);
    }
    for (String other : List.of("", "8")) {
      assertThat(alter(other, false, valid)).isEqualTo(Errors.INVALID_REQUEST);
      assertThat(error(describe(other))).isEqualTo(Errors.INVALID_REQUEST);
    }
    AlterConfigsRequestData replacement = Requests.replaceConfigs(SELF, "io.floe", "DEBUG");
    replacement.resources().forEach(resource -> resource.setResourceType(BROKER_LOGGER.id()));
    assertThat(error(call(ApiKeys.ALTER_CONFIGS, 2, replacement)))
        .isEqualTo(Errors.INVALID_REQUEST);
    assertThat(loggers.levels()).isEqualTo(MemoryLoggers.AT_START);
  }

  @Test
  void anEmbeddedNodeRefuses() throws Exception {
    node.provideLoggers(null);
    assertThat(describe(SELF).data().toString()).contains("embedded in an application");
    assertThat(alter(SELF, false, set("root", "INFO"))).isEqualTo(Errors.INVALID_REQUEST);
  }

  private static AlterableConfig set(String logger, @Nullable String level) {
    return change(OpType.SET, logger, level);
  }

  private static AlterableConfig change(OpType operation, String logger, @Nullable String level) {
    return new AlterableConfig().setConfigOperation(operation.id()).setName(logger).setValue(level);
  }

  private static Errors alter(String name, boolean validateOnly, AlterableConfig... changes)
      throws IOException {
    var resource =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(BROKER_LOGGER.id())
            .setResourceName(name);
    for (AlterableConfig change : changes) {
      resource.configs().add(change.duplicate());
    }
    var request = new IncrementalAlterConfigsRequestData().setValidateOnly(validateOnly);
    request.resources().add(resource);
    return error(call(ApiKeys.INCREMENTAL_ALTER_CONFIGS, 1, request));
  }

  private static AbstractResponse describe(String name) throws IOException {
    return call(ApiKeys.DESCRIBE_CONFIGS, 4, Requests.describeConfigs(4, BROKER_LOGGER.id(), name));
  }

  private static Errors error(AbstractResponse response) {
    return response.errorCounts().keySet().iterator().next();
  }

  private static AbstractResponse call(ApiKeys api, int version, ApiMessage request)
      throws IOException {
    try (RawClient client = node.connect(FIXED)) {
      client.send(api, version, request);
      return client.receive();
    }
  }
}
