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
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decodes records with the cluster's schemas. It fails if the registry cannot answer, because a
/// consumer would otherwise print, and commit, records that it could have decoded.
///
/// Thread-safety: none. Errors: [CommandFailure].
public final class RemoteDecoder implements AutoCloseable {
  private final ApiClient api;
  private final RegistryClient registry;
  private final RecordDecoder decoder = new RecordDecoder(this::schema, this::id);

  public RemoteDecoder(BootstrapOption node) {
    api = ApiClient.overKafka(node.address(), node.profile());
    registry = new RegistryClient(api);
  }

  /// Decodes a key or a value.
  ///
  /// @param header the value of the header that names the schema; null if there is none
  public Decoded decode(byte[] bytes, byte @Nullable [] header) {
    return decoder.decode(ByteBuffer.wrap(bytes), header == null ? null : ByteBuffer.wrap(header));
  }

  private ParsedSchema schema(int id) {
    return found(() -> registry.parse(id, registry.get("/schemas/ids/" + id)));
  }

  private int id(UUID guid) {
    return found(() -> registry.get("/schemas/guids/" + guid + "/ids").path(0).path("id").asInt());
  }

  private static <T> T found(Supplier<T> request) {
    try {
      return request.get();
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
