package io.floe.cli.schema;

import io.floe.cli.http.ApiClient;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.output.CommandFailure;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.Decoded;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.RecordDecoder;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;

/// Decodes records with the cluster's schemas. It fails if the registry cannot answer, because a
/// consumer would otherwise print, and commit, records that it could have decoded.
///
/// Thread-safety: none. Errors: [CommandFailure].
public final class RemoteDecoder implements AutoCloseable {
  private final ApiClient api;
  private final RegistryClient registry;
  private final RecordDecoder decoder = new RecordDecoder(this::schema);

  public RemoteDecoder(BootstrapOption node) {
    api = ApiClient.overKafka(node.address(), node.profile());
    registry = new RegistryClient(api);
  }

  public Decoded decode(byte[] bytes) {
    return decoder.decode(ByteBuffer.wrap(bytes));
  }

  private ParsedSchema schema(int id) {
    try {
      return registry.parse(registry.get("/schemas/ids/" + id));
    } catch (CommandFailure failure) {
      if (failure.status() == HttpURLConnection.HTTP_NOT_FOUND
          || failure.status() == HttpURLConnection.HTTP_FORBIDDEN) {
        throw new SchemaRefusal(
            SchemaRefusal.Cause.UNKNOWN_SCHEMA, String.valueOf(failure.getMessage()));
      }
      throw failure;
    }
  }

  @Override
  public void close() {
    api.close();
  }
}
