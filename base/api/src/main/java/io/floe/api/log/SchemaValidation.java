package io.floe.api.log;

import io.floe.api.admin.SchemaAdmin;
import io.floe.api.jobs.Jobs;
import io.floe.model.metadata.MetadataState;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.ValueChecks;
import java.time.Duration;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What all producers of a node share for `floe.schema.validation`: the checks of `floe-schemas`,
/// and the reads of the registry.
///
/// Thread-safety: any thread.
public final class SchemaValidation {
  /// Refuses every write to a topic with validation.
  public static final SchemaValidation UNAVAILABLE =
      new SchemaValidation(
          null, () -> SchemaState.EMPTY, () -> CompletableFuture.completedFuture(Optional.empty()));

  /// Limits a node to 50 reads of the quorum a second.
  private static final Duration READ_PAUSE = Duration.ofMillis(20);

  final @Nullable ValueChecks checks;
  final Supplier<SchemaState> local;
  final Supplier<CompletableFuture<Optional<SchemaState>>> latest;

  /// @param local the node's copy of the registry, which may lag
  /// @param latest as [SchemaAdmin#latest], but it never fails
  public SchemaValidation(
      @Nullable ValueChecks checks,
      Supplier<SchemaState> local,
      Supplier<CompletableFuture<Optional<SchemaState>>> latest) {
    this.checks = checks;
    this.local = local;
    this.latest = latest;
  }

  /// With the checks on the class path, if there are any.
  public static SchemaValidation load(
      Supplier<MetadataState> metadata, SchemaAdmin registry, Jobs jobs) {
    RegistryReads reads =
        new RegistryReads(
            registry::latest, () -> jobs.after("registry-read", READ_PAUSE), System::nanoTime);
    return new SchemaValidation(
        ServiceLoader.load(ValueChecks.class).findFirst().orElse(null),
        () -> metadata.get().schemas(),
        reads::latest);
  }

  /// The registry for one request that has arrived.
  ///
  /// @param maySee whether an error may tell the producer about a subject and its schemas
  public RegistryView view(Predicate<String> maySee) {
    return new RegistryView(this, maySee);
  }
}
