package io.floe.http.registry;

import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.SubjectVersion;
import io.floe.model.security.AclOperation;
import io.floe.schemas.Versions;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// The routes under `/schemas/ids/{id}`. A known id needs no quorum.
final class IdHandlers {
  private IdHandlers() {}

  /// A state in which the id exists, and the caller may read it.
  private static SchemaState readable(RegistryCall request) {
    String context =
        RegistryCall.unqualified(Objects.toString(request.call().query("subject"), ""));
    if (context.startsWith(":.")) {
      SchemaRules.requireValidName(context);
    }
    return readable(request, request.call().metadata().schemas(), request.id());
  }

  /// @param known is returned if it will do
  static SchemaState readable(RegistryCall request, SchemaState known, int id) {
    SchemaState state = known;
    if (!request.rights().mayRead(state, id)) {
      state = request.registry().latest();
      var _ = Versions.schema(state, id);
      if (!request.rights().mayRead(state, id)) {
        request.rights().require(AclOperation.DESCRIBE, state.uses(id).first().subject());
      }
    }
    return state;
  }

  static Object get(RegistryCall request) {
    SchemaState state = readable(request);
    Map<String, Object> json = SchemaJson.of(request, state, request.id());
    if (request.flag("fetchMaxId")) {
      json.put("maxId", request.registry().latest().nextId() - 1);
    }
    return json;
  }

  static Object text(RegistryCall request) {
    SchemaState state = readable(request);
    return RegistryCall.raw(request.text(state, Versions.schema(state, request.id())));
  }

  static Object subjects(RegistryCall request) {
    return request.page(uses(request).map(SubjectVersion::subject).distinct());
  }

  static Object versions(RegistryCall request) {
    return request.page(uses(request));
  }

  private static Stream<SubjectVersion> uses(RegistryCall request) {
    SchemaState state = readable(request);
    boolean includesDeleted = request.flag("deleted");
    return state.uses(request.id()).stream()
        .filter(
            use ->
                (includesDeleted || state.isLive(use)) && request.rights().maySee(use.subject()));
  }
}
