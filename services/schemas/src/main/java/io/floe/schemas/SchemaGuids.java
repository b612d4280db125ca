package io.floe.schemas;

import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The GUIDs of schemas, by which a record's header names its schema.
///
/// As in Confluent's registry, a GUID is the MD5 of the served text and of each reference's name,
/// subject and version. It is not stored, unless an import has brought another one. An id is then
/// found by both.
///
/// Thread-safety: any thread.
public final class SchemaGuids {
  private SchemaState indexed = SchemaState.EMPTY;
  private Map<UUID, List<Integer>> ids = Map.of();

  /// By identity, so that a change of the state does not make it read every text again.
  private IdentityHashMap<StoredSchema, UUID> computed = new IdentityHashMap<>();

  /// Errors: `SchemaRefusal` if the id has no schema.
  public static UUID of(SchemaState state, int id) {
    UUID imported = state.importedGuids().get(id);
    return imported != null ? imported : compute(Versions.schema(state, id));
  }

  /// The GUID that follows from a schema.
  public static UUID compute(StoredSchema schema) {
    MessageDigest md5;
    try {
      md5 = MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
    md5.update(schema.text().text().getBytes(StandardCharsets.UTF_8));
    for (SchemaReference reference : schema.references()) {
      md5.update((reference.name() + reference.subject()).getBytes(StandardCharsets.UTF_8));
      md5.update(ByteBuffer.allocate(Integer.BYTES).putInt(reference.version()).array());
    }
    ByteBuffer hash = ByteBuffer.wrap(md5.digest());
    return new UUID(hash.getLong(), hash.getLong());
  }

  /// Reads 32 hexadecimal digits, with or without hyphens. Null for any other text.
  public static @Nullable UUID parse(String text) {
    String digits = text.replace("-", "");
    if (digits.length() != 32 || !digits.chars().allMatch(HexFormat::isHexDigit)) {
      return null;
    }
    return new UUID(
        HexFormat.fromHexDigitsToLong(digits, 0, 16),
        HexFormat.fromHexDigitsToLong(digits, 16, 32));
  }

  /// The ids that have a GUID and a schema, those that have imported it first.
  ///
  /// Errors: `SchemaRefusal` if there is none.
  @SuppressWarnings("ReferenceEquality")
  public synchronized List<Integer> ids(SchemaState state, UUID guid) {
    if (state != indexed) {
      index(state);
    }
    List<Integer> found = ids.get(guid);
    if (found == null) {
      throw new SchemaRefusal(
          SchemaRefusal.Cause.UNKNOWN_SCHEMA, "there is no schema with GUID " + guid);
    }
    return found.stream().distinct().toList();
  }

  private void index(SchemaState state) {
    Map<UUID, List<Integer>> next = new HashMap<>();
    IdentityHashMap<StoredSchema, UUID> kept = new IdentityHashMap<>();
    state
        .importedGuids()
        .forEach(
            (id, guid) -> {
              if (state.schema(id) != null) {
                next.computeIfAbsent(guid, _ -> new ArrayList<>(1)).add(id);
              }
            });
    for (int id : state.fingerprints().keySet()) {
      StoredSchema schema = state.schema(id);
      if (schema != null) {
        UUID guid = computed.computeIfAbsent(schema, SchemaGuids::compute);
        kept.put(schema, guid);
        next.computeIfAbsent(guid, _ -> new ArrayList<>(1)).add(id);
      }
    }
    indexed = state;
    ids = next;
    computed = kept;
  }
}
