package io.floe.http.registry;

import io.floe.http.rest.Problem;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRefusal.Cause;
import io.floe.model.schema.SchemaState;
import io.floe.schemas.SchemaGuids;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// The routes under `/schemas/guids/{guid}`. A known GUID needs no quorum.
final class GuidHandlers {
  private GuidHandlers() {}

  /// An id of a GUID that the caller may read, in the state that has it.
  private record Resolved(SchemaState state, UUID guid, int id) {}

  private static Resolved readable(RegistryCall request) {
    String text = request.call().path("guid");
    UUID guid = SchemaGuids.parse(text);
    if (guid == null) {
      throw new SchemaRefusal(
          Cause.UNKNOWN_SCHEMA, "there is no schema with GUID " + Problem.quote(text));
    }
    return request
        .registry()
        .find(
            state -> {
              List<Integer> ids = NodeStore.GUIDS.ids(state, guid);
              int id =
                  ids.stream()
                      .filter(each -> request.rights().mayRead(state, each))
                      .findFirst()
                      .orElse(ids.getFirst());
              return new Resolved(IdHandlers.readable(request, state, id), guid, id);
            });
  }

  static Object get(RegistryCall request) {
    Resolved found = readable(request);
    Map<String, Object> json = SchemaJson.of(request, found.state(), found.id());
    json.put("guid", found.guid().toString());
    return json;
  }

  /// One id for each context.
  static Object ids(RegistryCall request) {
    return List.of(new TreeMap<>(Map.of("context", ".", "id", readable(request).id())));
  }
}
