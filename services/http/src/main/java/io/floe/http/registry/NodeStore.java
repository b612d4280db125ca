package io.floe.http.registry;

import io.floe.api.admin.AdminResult;
import io.floe.api.security.SchemaRights;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaState;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.SchemaGuids;
import io.floe.schemas.registry.Registry;
import io.floe.schemas.registry.RegistryStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// The registry's state on the node that answers a request.
record NodeStore(Call call) implements RegistryStore {
  /// Entries are found by their content, so nodes in one process can share it.
  static final SchemaCache CACHE = new SchemaCache();

  static final SchemaGuids GUIDS = new SchemaGuids();

  /// A read outlasts an election, because some serializers fail a record at the first error.
  private static final Duration ELECTION_WAIT = Duration.ofSeconds(5);

  private static final Duration READ_PAUSE = Duration.ofMillis(50);

  static Registry registry(Call call) {
    return new Registry(new NodeStore(call), CACHE);
  }

  static SchemaRights rights(Call call) {
    return new SchemaRights(call.access(), call.caller());
  }

  @Override
  public SchemaState local() {
    return call.metadata().schemas();
  }

  @Override
  public SchemaState latest() {
    long deadlineNanos = System.nanoTime() + ELECTION_WAIT.toNanos();
    while (true) {
      Optional<SchemaState> confirmed = Await.read(call.admin().schemas().latest());
      if (confirmed.isPresent()) {
        return confirmed.get();
      }
      if (System.nanoTime() - deadlineNanos >= 0) {
        throw Problem.unavailable(
            "the metadata quorum has no leader, so this node may lack the newest schemas");
      }
      LockSupport.parkNanos(READ_PAUSE.toNanos());
    }
  }

  @Override
  public boolean propose(SchemaChange change, long checkedRevision) {
    AdminResult result =
        Await.change(call.admin().schemas().change(call.caller(), change, checkedRevision));
    if (!(result instanceof AdminResult.Refused refusal)) {
      return true;
    }
    return switch (refusal.reason()) {
      case CONFLICT -> false;
      case INVALID_CONFIG ->
          throw new SchemaRefusal(SchemaRefusal.Cause.NOT_PERMITTED, refusal.message());
      default -> throw Problem.refused(refusal);
    };
  }

  @Override
  public FeatureLevel featureLevel() {
    return call.metadata().featureLevel();
  }

  /// Virtual threads are not preempted, so a long check also gives way to other requests here.
  @Override
  @SuppressWarnings("ThreadPriorityCheck")
  public boolean isAbandoned() {
    Thread.yield();
    return call.request().isAbandoned().getAsBoolean();
  }
}
