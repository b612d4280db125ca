package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.output.CommandFailure;
import io.floe.model.schema.SchemaRefusal;
import io.floe.schemas.RecordEncoder;
import io.floe.schemas.format.InvalidValue;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `floe produce` that turn JSON into records of a registered schema.
public final class EncodingOptions {
  @Option(
      names = "--value-schema",
      paramLabel = "SUBJECT[:VERSION]",
      description =
          "Read each value as JSON, and encode it with this schema (default version: the latest).")
  @Nullable String valueSchema;

  @Option(
      names = "--key-schema",
      paramLabel = "SUBJECT[:VERSION]",
      description = "The same for keys.")
  @Nullable String keySchema;

  @Option(
      names = "--value-message",
      paramLabel = "NAME",
      description = "The Protobuf message of values (default: the schema's first).")
  @Nullable String valueMessage;

  @Option(names = "--key-message", paramLabel = "NAME", description = "The same for keys.")
  @Nullable String keyMessage;

  /// Null for keys or values that stay as they are.
  public record Encoders(@Nullable RecordEncoder key, @Nullable RecordEncoder value) {}

  public boolean isGiven() {
    return valueSchema != null || keySchema != null;
  }

  public boolean encodesKeys() {
    return keySchema != null;
  }

  public boolean encodesValues() {
    return valueSchema != null;
  }

  /// Refuses an option that would have no effect.
  public void check(boolean hasKeys) {
    if (keySchema != null && !hasKeys) {
      throw CommandFailure.usage("--key-schema: needs --key-separator or --from-json");
    }
    if (valueMessage != null && valueSchema == null) {
      throw CommandFailure.usage("--value-message: needs --value-schema");
    }
    if (keyMessage != null && keySchema == null) {
      throw CommandFailure.usage("--key-message: needs --key-schema");
    }
  }

  public Encoders load(BootstrapOption node) {
    try (ApiClient api = ApiClient.overKafka(node.address(), node.profile())) {
      RegistryClient registry = new RegistryClient(api);
      return new Encoders(
          encoder(registry, "key", keySchema, keyMessage),
          encoder(registry, "value", valueSchema, valueMessage));
    }
  }

  private static @Nullable RecordEncoder encoder(
      RegistryClient registry, String part, @Nullable String schema, @Nullable String message) {
    if (schema == null) {
      return null;
    }
    JsonNode version = registry.get(VersionName.parse(schema).path());
    try {
      int id = version.path("id").asInt();
      return new RecordEncoder(id, registry.parse(id, version), message);
    } catch (InvalidValue | SchemaRefusal e) {
      throw new CommandFailure(
          (message == null
                  ? "--%s-schema %s".formatted(part, schema)
                  : "--%s-message %s".formatted(part, message))
              + ": "
              + e.getMessage(),
          e);
    }
  }
}
