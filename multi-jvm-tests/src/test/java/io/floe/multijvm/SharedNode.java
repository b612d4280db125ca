package io.floe.multijvm;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// One node process for all tests of a class. Each test finds it without topics and groups. The
/// node's log stays in `target/node-logs` when a test fails.
final class SharedNode implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private final Nodes nodes = new Nodes();
  private Path dataDir = Path.of("target");
  private boolean hasFailed;

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    nodes.open(context.getRequiredTestClass().getSimpleName());
  }

  /// Starts the node. Call it from a `@BeforeAll` method.
  void start(Path directory) throws InterruptedException {
    dataDir = directory;
    nodes.start(directory);
  }

  /// Kills the node and starts it again with the same data and addresses.
  void killAndRestart() throws InterruptedException {
    nodes.killAll();
    nodes.start(dataDir);
  }

  String bootstrap() {
    return nodes.bootstrap();
  }

  @Override
  public void afterEach(ExtensionContext context) throws ExecutionException, InterruptedException {
    hasFailed |= context.getExecutionException().isPresent();
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap()))) {
      for (GroupListing group : admin.listGroups().all().get()) {
        admin.deleteConsumerGroups(List.of(group.groupId())).all().get();
      }
      admin.deleteTopics(admin.listTopics().names().get()).all().get();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    nodes.close(hasFailed || context.getExecutionException().isPresent());
  }
}
