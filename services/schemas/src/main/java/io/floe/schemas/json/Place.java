package io.floe.schemas.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A schema, or a part of one, within its document. Two places are equal if they are the same node.
final class Place {
  private final JsonDocument document;
  private final JsonNode node;

  /// The URI against which its references resolve.
  private final String base;

  Place(JsonDocument document, JsonNode node, String outerBase) {
    this.document = document;
    this.node = node;
    this.base = id().isEmpty() ? outerBase : Uris.resolve(outerBase, Uris.withoutFragment(id()));
  }

  JsonNode node() {
    return node;
  }

  String base() {
    return base;
  }

  Draft draft() {
    return document.draft();
  }

  /// Empty if it has none.
  String id() {
    JsonNode id = node.path(draft() == Draft.V4 ? "id" : "$id");
    return id.isTextual() ? id.textValue() : "";
  }

  Place within(JsonNode part) {
    return new Place(document, part, base);
  }

  boolean isFalse() {
    return node.isBoolean() && !node.booleanValue();
  }

  /// The keywords that have an effect here.
  List<Keyword> keywords() {
    return node.propertyStream()
        .map(entry -> keyword(entry.getKey()))
        .filter(Objects::nonNull)
        .toList();
  }

  /// Before 2019-09, `$ref` hides the keywords beside it.
  private @Nullable Keyword keyword(String name) {
    boolean isHidden = draft().isBefore(Draft.V2019) && node.has("$ref") && !name.equals("$ref");
    return isHidden ? null : Keyword.of(name, draft());
  }

  /// A missing node unless the keyword has an effect here.
  JsonNode get(String name) {
    return node.has(name) && keyword(name) != null ? node.get(name) : MissingNode.getInstance();
  }

  boolean has(String name) {
    return !get(name).isMissingNode();
  }

  /// The schema, or the array of schemas, that is a keyword's value.
  List<Place> schemas(String name) {
    JsonNode value = get(name);
    if (value.isMissingNode()) {
      return List.of();
    }
    return value.isArray()
        ? value.valueStream().map(this::within).toList()
        : List.of(within(value));
  }

  /// The schemas directly within it, without those that it references.
  List<Place> children() {
    List<Place> children = new ArrayList<>();
    for (Keyword keyword : keywords()) {
      switch (keyword.shape()) {
        case SCHEMAS -> children.addAll(schemas(keyword.name()));
        case NAMED_SCHEMAS -> get(keyword.name()).forEach(value -> children.add(within(value)));
        case NONE -> {}
      }
    }
    return children;
  }

  /// Whether it says nothing but `$ref`.
  boolean isReference() {
    return has("$ref") && keywords().size() == 1;
  }

  /// What its `$ref` names. Errors: `SchemaRefusal`.
  Place target() {
    return document.resolve(base, get("$ref").asText());
  }

  @Override
  @SuppressWarnings("ReferenceEquality")
  public boolean equals(@Nullable Object other) {
    return other instanceof Place place && node == place.node && document == place.document;
  }

  @Override
  public int hashCode() {
    return System.identityHashCode(node);
  }
}
