package io.floe.schemas;

import io.floe.model.batch.ValueCheck;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.SubjectVersion;
import io.floe.model.schema.ValueChecks;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// Decides which schemas a topic allows, and keeps what the checks of a node's batches share.
///
/// Thread-safety: any thread.
public final class RegistryValueChecks implements ValueChecks {
  /// @param schema a deleted id can return with another text, and so with another GUID
  private record Named(int id, WeakReference<StoredSchema> schema) {}

  private final PayloadChecks payloads;
  private final SchemaGuids guids = new SchemaGuids();

  /// The existing GUIDs that records have named. [SchemaGuids] may hash the whole registry, which a
  /// network thread must not wait for.
  private final Map<UUID, List<Named>> found = new ConcurrentHashMap<>();

  public RegistryValueChecks() {
    this(System::nanoTime);
  }

  RegistryValueChecks(LongSupplier nanoClock) {
    payloads = new PayloadChecks(nanoClock);
  }

  @Override
  public ValueCheck open(Request request) {
    return new BatchValueCheck(this, request, request.isFull() ? payloads.open() : null);
  }

  /// The frame's schema if one of the subjects has it, or else 0.
  @SuppressWarnings("ReferenceEquality")
  int allowedId(Request request, SchemaFrame frame) {
    if (!frame.hasGuid()) {
      return isAllowed(request, frame.id()) ? frame.id() : 0;
    }
    UUID guid = frame.guid();
    for (Named named :
        request.isFirstAttempt()
            ? found.getOrDefault(guid, List.of())
            : find(request.state(), guid)) {
      if (isAllowed(request, named.id())
          && named.schema().get() == request.state().schema(named.id())) {
        return named.id();
      }
    }
    return 0;
  }

  private List<Named> find(SchemaState state, UUID guid) {
    try {
      List<Named> all =
          guids.ids(state, guid).stream()
              .map(id -> new Named(id, new WeakReference<>(state.schema(id))))
              .toList();
      found.put(guid, all);
      return all;
    } catch (SchemaRefusal _) {
      found.remove(guid);
      return List.of();
    }
  }

  /// A soft-deleted version counts: serializers keep its id, and consumers can still read it.
  private static boolean isAllowed(Request request, int id) {
    for (String subject : request.subjects()) {
      SubjectVersion use = request.state().uses(id).ceiling(new SubjectVersion(subject, 0));
      if (use != null && use.subject().equals(subject)) {
        return true;
      }
    }
    return false;
  }
}
