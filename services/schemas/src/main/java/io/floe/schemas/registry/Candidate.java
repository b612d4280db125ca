package io.floe.schemas.registry;

import io.floe.model.metadata.FeatureLevel;
import io.floe.model.schema.Fingerprint;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.Subject;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.Versions;
import io.floe.schemas.format.MessageIndexes;
import io.floe.schemas.format.Messages;
import io.floe.schemas.protobuf.ProtobufBody.Origin;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A submitted schema against one state: which version it is, or how it would be stored.
///
/// A Protobuf schema is a version only if its sender and the id's readers count nested messages
/// alike; see [MessageIndexes]. An id that is stored with [ParsedSchema#indexedFingerprint] has one
/// way to count, that of its text. An id of release 0.3.0 keeps two: Java's clients count in its
/// text, and the others in its descriptor.
final class Candidate {
  private final SchemaState state;
  private final SchemaCache cache;
  private final Registry.Submission request;
  private final boolean normalizes;

  /// Whether the sender is Java's serializer, which counts in the text that it has printed.
  private final boolean isPrinted;

  private final ParsedSchema schema;

  /// Errors: `SchemaRefusal`.
  Candidate(SchemaState state, SchemaCache cache, Registry.Submission request) {
    this.state = state;
    this.cache = cache;
    this.request = request;
    // An imported schema stays as it is, so that its id means what it meant at the source.
    normalizes = request.id() == 0 && (request.normalizes() || state.normalizes(request.subject()));
    ParsedSchema sent = cache.parse(state, withLatestResolved(state, request.definition()));
    isPrinted = sent.origin() == Origin.PRINTED;
    // Only Java's serializer stops counting entries, and only if it asks for normalization itself.
    boolean countsNoEntries =
        request.normalizes() && (isPrinted || sent.origin() == Origin.UNNAMED_DESCRIPTOR);
    schema =
        !normalizes ? sent : countsNoEntries ? sent.normalizedWithoutEntries() : sent.normalized();
  }

  private static SchemaDefinition withLatestResolved(
      SchemaState state, SchemaDefinition definition) {
    List<SchemaReference> references = new ArrayList<>();
    for (SchemaReference each : definition.references()) {
      int number = each.version();
      if (number == Versions.LATEST) {
        Subject subject = state.subjects().get(each.subject());
        if (subject == null || subject.live().isEmpty()) {
          throw Messages.invalid("the referenced subject '" + each.subject() + "' has no version");
        }
        number = subject.live().getLast().number();
      }
      references.add(new SchemaReference(each.name(), each.subject(), number));
    }
    return new SchemaDefinition(definition.format(), definition.text(), references);
  }

  ParsedSchema schema() {
    return schema;
  }

  /// The version of its subject that it is, or null.
  Subject.@Nullable Version existing(boolean includesDeleted) {
    for (Fingerprint fingerprint : List.of(schema.fingerprint(), schema.indexedFingerprint())) {
      Subject.Version exact =
          SchemaRules.registered(
              state,
              request.subject(),
              fingerprint,
              request.id(),
              request.version(),
              includesDeleted);
      if (exact != null && (request.id() != 0 || countsAlike(state.schema(exact)))) {
        return exact;
      }
    }
    Subject subject = state.subjects().get(request.subject());
    if (subject == null
        || request.id() != 0
        || request.version() != 0
        || (schema.format() == SchemaFormat.JSON && !normalizes)) {
      return null;
    }
    Fingerprint shape = schema.shape(normalizes);
    return List.copyOf(subject.all()).reversed().stream()
        .filter(version -> includesDeleted || !version.isDeleted())
        .filter(version -> isSpellingOf(state.schema(version), shape))
        .findFirst()
        .orElse(null);
  }

  /// Java's Avro serializer knows no references, and writes the referenced types out.
  private boolean isSpellingOf(StoredSchema stored, Fingerprint shape) {
    boolean isInlined = schema.format() == SchemaFormat.AVRO && schema.references().isEmpty();
    return stored.format() == schema.format()
        && (isInlined || schema.references().equals(Set.copyOf(stored.references())))
        && shape.equals(cache.shape(state, stored, normalizes))
        && countsAlike(stored);
  }

  private boolean countsAlike(StoredSchema stored) {
    if (stored.format() != SchemaFormat.PROTOBUF) {
      return true;
    }
    ParsedSchema known = cache.parse(state, stored);
    MessageIndexes own = schema.messageIndexes();
    boolean isDeclaredAlike = own.declared().equals(known.messageIndexes().declared());
    if (!stored.fingerprint().equals(known.fingerprint())) {
      return isDeclaredAlike;
    }
    return own.compiled().equals(known.messageIndexes().compiled())
        && (isDeclaredAlike || !isPrinted);
  }

  /// Errors: `SchemaRefusal` if a node of the level's release could not parse it.
  StoredSchema stored(FeatureLevel level) {
    if (level.isAtLeast(FeatureLevel.RELEASE_0_4)) {
      return schema.stored(
          keepsPlainFingerprint() ? schema.fingerprint() : schema.indexedFingerprint());
    }
    String recent = schema.recentImport();
    if (recent != null) {
      throw new SchemaRefusal(
          SchemaRefusal.Cause.NOT_PERMITTED,
          String.valueOf(level.problem(FeatureLevel.RELEASE_0_4, recent)));
    }
    return schema.stored();
  }

  /// Whether it has an id from before message indexes were part of a fingerprint.
  private boolean keepsPlainFingerprint() {
    if (request.id() != 0) {
      return schema.fingerprint().equals(state.fingerprints().get(request.id()));
    }
    Integer id = state.idOf(schema.fingerprint());
    StoredSchema known = id == null ? null : state.schema(id);
    return known != null && countsAlike(known);
  }
}
