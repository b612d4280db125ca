package io.floe.http.registry;

import io.floe.http.rest.Call;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.RecordDecoder;
import io.floe.schemas.RecordEncoder;
import io.floe.schemas.Versions;
import java.util.List;
import java.util.UUID;

/// The schemas with which a caller may decode records.
///
/// They are this node's, because a scan must not wait for the quorum. A registration completes only
/// when the live nodes have it, so a record seldom names a schema that its leader lacks.
public final class ReadableSchemas {
  private ReadableSchemas() {}

  public static RecordDecoder decoder(Call call) {
    return new RecordDecoder(id -> schema(call, id), guid -> id(call, guid));
  }

  /// An encoder for the schema with this id. Errors: `SchemaRefusal`.
  public static RecordEncoder encoder(Call call, int id) {
    return new RecordEncoder(id, schema(call, id), null);
  }

  private static int id(Call call, UUID guid) {
    SchemaState state = call.metadata().schemas();
    List<Integer> ids = NodeStore.GUIDS.ids(state, guid);
    return ids.stream()
        .filter(id -> NodeStore.rights(call).mayRead(state, id))
        .findFirst()
        .orElse(ids.getFirst());
  }

  private static ParsedSchema schema(Call call, int id) {
    SchemaState state = call.metadata().schemas();
    StoredSchema schema = Versions.schema(state, id);
    if (!NodeStore.rights(call).mayRead(state, id)) {
      throw new SchemaRefusal(
          SchemaRefusal.Cause.NOT_PERMITTED,
          "reading schema " + id + " needs DESCRIBE on the topic of one of its subjects");
    }
    return NodeStore.CACHE.parse(state, schema);
  }
}
