package io.floe.schemas;

import io.floe.model.schema.Fingerprint;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaText;
import io.floe.model.schema.StoredSchema;
import io.floe.schemas.avro.AvroBody;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.format.Incompatibility;
import io.floe.schemas.format.MessageIndexes;
import io.floe.schemas.format.Messages;
import io.floe.schemas.format.Progress;
import io.floe.schemas.format.SchemaBody;
import io.floe.schemas.format.ShapeReader;
import io.floe.schemas.json.JsonSchemaBody;
import io.floe.schemas.protobuf.ProtobufBody;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A valid schema, linked to the schemas that it references.
///
/// Thread-safety: immutable.
public final class ParsedSchema {
  private static final int PROBLEMS_MAX = 10;

  private final SchemaFormat format;
  private final Map<SchemaReference, ParsedSchema> references;

  /// What it references directly or not, by name. A nearer schema hides a farther one.
  private final Map<String, ParsedSchema> visible = new LinkedHashMap<>();

  private final Map<Fingerprint, ParsedSchema> closure = new HashMap<>();
  private final int depth;
  private final SchemaBody body;
  private final Fingerprint fingerprint;

  /// @param parser is given the visible schemas
  private ParsedSchema(
      SchemaFormat format,
      Map<SchemaReference, ParsedSchema> references,
      Function<Map<String, ParsedSchema>, SchemaBody> parser) {
    this.format = format;
    this.references = references;
    references.forEach((reference, schema) -> visible.put(reference.name(), schema));
    for (ParsedSchema direct : references.values()) {
      direct.visible.forEach(visible::putIfAbsent);
      closure.putAll(direct.closure);
      closure.put(direct.fingerprint, direct);
    }
    depth = references.values().stream().mapToInt(each -> each.depth + 1).max().orElse(0);
    requireWithinLimits();
    body = guarded(() -> parser.apply(visible));
    requireLength(body.text());
    fingerprint = guarded(this::computeFingerprint);
  }

  private static ParsedSchema of(
      SchemaFormat format, String text, Map<SchemaReference, ParsedSchema> references) {
    return new ParsedSchema(
        format,
        references,
        visible ->
            switch (format) {
              case AVRO ->
                  AvroBody.parse(
                      text,
                      references.values().stream().map(each -> (AvroBody) each.body).toList());
              case PROTOBUF -> ProtobufBody.parse(text, bodies(visible, ProtobufBody.class));
              case JSON -> JsonSchemaBody.parse(text, bodies(visible, JsonSchemaBody.class));
            });
  }

  /// The formats' libraries answer some schemas with arbitrary exceptions, or endless recursion.
  private static <T> T guarded(Supplier<T> work) {
    try {
      return work.get();
    } catch (SchemaRefusal refusal) {
      throw refusal;
    } catch (RuntimeException | StackOverflowError e) {
      throw Messages.invalid(reason(e));
    }
  }

  private static String reason(Throwable failure) {
    return failure instanceof StackOverflowError ? "it is nested too deeply" : Messages.of(failure);
  }

  /// Errors: `SchemaRefusal`.
  ///
  /// @param resolve throws a `SchemaRefusal` for a version that does not exist
  public static ParsedSchema parse(
      SchemaDefinition definition, Function<SchemaReference, ParsedSchema> resolve) {
    String text = cleaned(definition.text());
    if (definition.references().size() > FormatLimits.REFERENCES_MAX) {
      throw tooManyReferences();
    }
    Set<String> names = new HashSet<>();
    Map<SchemaReference, ParsedSchema> references = new LinkedHashMap<>();
    for (SchemaReference reference : definition.references()) {
      if (references.containsKey(reference)) {
        continue;
      }
      if (!names.add(reference.name())) {
        throw Messages.invalid("two references have the name '" + reference.name() + "'");
      }
      ParsedSchema target = resolve.apply(reference);
      if (target.format != definition.format()) {
        throw Messages.invalid(
            "the referenced %s is %s, not %s"
                .formatted(reference.target().describe(), target.format, definition.format()));
      }
      references.put(reference, target);
    }
    return of(definition.format(), text, references);
  }

  private static String cleaned(String text) {
    requireLength(text);
    if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw Messages.invalid("it has an unpaired surrogate, which is not valid Unicode");
    }
    String plain =
        (text.startsWith("\uFEFF") ? text.substring(1) : text)
            .replace("\r\n", "\n")
            .replace('\r', '\n');
    if (plain.isBlank()) {
      throw Messages.invalid("it is empty");
    }
    return plain;
  }

  private static void requireLength(String text) {
    if (text.length() > FormatLimits.TEXT_CHARS_MAX) {
      throw new SchemaRefusal(
          SchemaRefusal.Cause.TOO_LARGE,
          "the schema has "
              + text.length()
              + " characters; the limit is "
              + FormatLimits.TEXT_CHARS_MAX);
    }
  }

  private void requireWithinLimits() {
    if (depth > FormatLimits.REFERENCE_DEPTH_MAX) {
      throw tooDeep();
    }
    if (closure.size() > FormatLimits.REFERENCES_MAX) {
      throw tooManyReferences();
    }
    if (referencedChars() > FormatLimits.REFERENCED_CHARS_MAX) {
      throw Messages.invalid(
          "the schemas that it references have more than "
              + FormatLimits.REFERENCED_CHARS_MAX
              + " characters");
    }
  }

  private long referencedChars() {
    return closure.values().stream().mapToLong(each -> each.body.text().length()).sum();
  }

  static SchemaRefusal tooDeep() {
    return Messages.invalid(
        "its references are nested more than " + FormatLimits.REFERENCE_DEPTH_MAX + " deep");
  }

  private static SchemaRefusal tooManyReferences() {
    return Messages.invalid("it references more than " + FormatLimits.REFERENCES_MAX + " schemas");
  }

  private static <T extends SchemaBody> Map<String, T> bodies(
      Map<String, ParsedSchema> visible, Class<T> type) {
    Map<String, T> bodies = new LinkedHashMap<>();
    visible.forEach((name, schema) -> bodies.put(name, type.cast(schema.body)));
    return bodies;
  }

  /// A version's number can be reused after a permanent deletion, so what it holds counts too.
  private Fingerprint computeFingerprint() {
    List<String> parts = new ArrayList<>(List.of(format.name(), body.identity()));
    sortedReferences()
        .forEach(
            (reference, target) ->
                parts.addAll(
                    List.of(
                        reference.name(),
                        reference.subject(),
                        Integer.toString(reference.version()),
                        target.fingerprint.hex())));
    return digest(parts);
  }

  private static Fingerprint digest(List<String> parts) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      parts.forEach(
          part -> digest.update((part.length() + ":" + part).getBytes(StandardCharsets.UTF_8)));
      ByteBuffer hash = ByteBuffer.wrap(digest.digest());
      return new Fingerprint(hash.getLong(), hash.getLong());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private Map<SchemaReference, ParsedSchema> sortedReferences() {
    Map<SchemaReference, ParsedSchema> sorted =
        new TreeMap<>(Comparator.comparing(SchemaReference::name));
    sorted.putAll(references);
    return sorted;
  }

  public SchemaFormat format() {
    return format;
  }

  /// The identity of the schema, without its [#messageIndexes].
  public Fingerprint fingerprint() {
    return fingerprint;
  }

  /// The fingerprint of a new id, from feature level 11 on. It differs from [#fingerprint] only if
  /// the message indexes are ambiguous, and then binds the id to the declared ones.
  public Fingerprint indexedFingerprint() {
    MessageIndexes indexes = messageIndexes();
    return indexes.isAmbiguous()
        ? digest(List.of(fingerprint.hex(), indexes.declared().toString()))
        : fingerprint;
  }

  public MessageIndexes messageIndexes() {
    return body.messageIndexes();
  }

  /// Equal for the spellings that a subject takes for one version, if their references and message
  /// indexes agree too.
  public Fingerprint shape(boolean isNormalized) {
    return digest(List.of(format.name(), guarded(() -> body.shape(isNormalized))));
  }

  public Set<SchemaReference> references() {
    return Collections.unmodifiableSet(references.keySet());
  }

  /// Null unless it is Protobuf.
  public ProtobufBody.@Nullable Origin origin() {
    return format == SchemaFormat.PROTOBUF ? ((ProtobufBody) body).origin() : null;
  }

  /// See [ProtobufBody#recentImport].
  public @Nullable String recentImport() {
    return format == SchemaFormat.PROTOBUF ? ((ProtobufBody) body).recentImport() : null;
  }

  /// See [ProtobufBody#hasRules].
  public boolean hasRules() {
    return format == SchemaFormat.PROTOBUF && ((ProtobufBody) body).hasRules();
  }

  /// Requires [#hasRules].
  public ParsedSchema withoutRules() {
    return of(format, guarded(((ProtobufBody) body)::textWithoutRules), references);
  }

  /// The schema of an id that is stored with this fingerprint.
  ParsedSchema storedAs(Fingerprint stored) {
    return stored.equals(fingerprint) || !stored.equals(indexedFingerprint())
        ? this
        : new ParsedSchema(format, references, _ -> ((ProtobufBody) body).withDeclaredIndexes());
  }

  /// The characters that it keeps in memory, including those of its references.
  public long weight() {
    return body.text().length() + referencedChars();
  }

  /// See [SchemaBody#skeleton]. Errors: `SchemaRefusal`.
  public String skeleton() {
    return guarded(() -> body.skeleton().toString());
  }

  /// A new reader of typed values, for one thread.
  public ShapeReader shapeReader() {
    return body.shapeReader();
  }

  public StoredSchema stored() {
    return stored(fingerprint);
  }

  /// The schema as the metadata keeps it.
  ///
  /// @param identity [#fingerprint] or [#indexedFingerprint]
  public StoredSchema stored(Fingerprint identity) {
    return new StoredSchema(
        format, SchemaText.of(body.text()), List.copyOf(references.keySet()), identity);
  }

  /// The text, or for Protobuf the descriptor in base64.
  public String serialized() {
    return format == SchemaFormat.PROTOBUF ? ((ProtobufBody) body).serialized() : body.text();
  }

  /// The text, for Avro with the referenced types written out.
  public String resolved() {
    return format == SchemaFormat.AVRO ? guarded(((AvroBody) body)::resolved) : body.text();
  }

  /// The same schema with its keys, fields and references in order.
  public ParsedSchema normalized() {
    return of(format, guarded(body::normalizedText), sortedReferences());
  }

  /// Like [#normalized], but the entries of Protobuf maps no longer count in message indexes.
  public ParsedSchema normalizedWithoutEntries() {
    return format == SchemaFormat.PROTOBUF
        ? of(
            format,
            guarded(((ProtobufBody) body)::normalizedTextWithoutEntries),
            sortedReferences())
        : normalized();
  }

  /// See [SchemaBody#validate].
  public void validate() {
    var _ =
        guarded(
            () -> {
              body.validate();
              return true;
            });
  }

  /// See [SchemaBody#validateLeniently].
  public void validateLeniently() {
    body.validateLeniently();
  }

  /// Why this schema cannot read every value of a writer; empty if it can.
  ///
  /// @param isAbandoned is polled. Once it is true, the comparison ends with a problem.
  public List<Incompatibility> problemsReading(ParsedSchema writer, BooleanSupplier isAbandoned) {
    List<Incompatibility> problems;
    try {
      problems =
          format == writer.format
              ? body.problemsReading(writer.body, new Progress(isAbandoned))
              : List.of(
                  new Incompatibility(
                      "SCHEMA_TYPE_CHANGED",
                      "the reader is " + format + ", but the writer is " + writer.format));
    } catch (RuntimeException | StackOverflowError e) {
      problems = List.of(Incompatibility.undecided(reason(e)));
    }
    return problems.stream()
        .limit(PROBLEMS_MAX)
        .map(each -> new Incompatibility(each.type(), Messages.shorten(each.description())))
        .toList();
  }

  SchemaBody body() {
    return body;
  }
}
