package io.floe.http.registry;

import io.floe.http.rest.Call;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.RecordDecoder;
import io.floe.schemas.registry.Versions;

/// The schemas with which a caller may decode records.
///
/// They are this node's, because a scan must not wait for the quorum. A registration completes only
/// when the live nodes have it, so a record seldom names a schema that its leader lacks.
public final class ReadableSchemas {
  private ReadableSchemas() {}

  public static RecordDecoder decoder(Call call) {
    return new RecordDecoder(id -> schema(call, id));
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
