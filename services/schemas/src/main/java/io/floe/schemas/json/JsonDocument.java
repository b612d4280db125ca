package io.floe.schemas.json;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import io.floe.schemas.format.Messages;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One registered JSON Schema. It resolves `$ref` within itself and its references, and nowhere
/// else.
final class JsonDocument {
  private final Draft draft;
  private final Place root;
  private final Map<String, JsonDocument> dependencies;

  /// Schemas by their `$id`, and by `$id#anchor`.
  private final Map<String, Place> named = new HashMap<>();

  /// @param dependencies by the names of their references
  JsonDocument(JsonNode node, Map<String, JsonDocument> dependencies) {
    this.draft = Draft.of(node);
    this.dependencies = dependencies;
    this.root = new Place(this, node, "");
    named.put(root.base(), root);
    index(root);
  }

  Draft draft() {
    return draft;
  }

  Place root() {
    return root;
  }

  private void index(Place place) {
    if (!Uris.withoutFragment(place.id()).isEmpty()) {
      named.putIfAbsent(place.base(), place);
    }
    JsonNode node = place.node();
    for (String anchor :
        List.of(
            Uris.fragment(place.id()),
            node.path("$anchor").asText(),
            node.path("$dynamicAnchor").asText())) {
      if (!anchor.isEmpty()) {
        named.putIfAbsent(place.base() + "#" + anchor, place);
      }
    }
    place.children().forEach(this::index);
    node.path("definitions").forEach(each -> index(place.within(each)));
    node.path("$defs").forEach(each -> index(place.within(each)));
  }

  /// Errors: `SchemaRefusal` for the first `$ref` in use that names nothing.
  void checkReferences() {
    Set<Place> seen = new HashSet<>(Set.of(root));
    Deque<Place> due = new ArrayDeque<>(seen);
    while (!due.isEmpty()) {
      Place place = due.removeFirst();
      place.children().stream().filter(seen::add).forEach(due::add);
      if (place.has("$ref")) {
        Stream.of(place.target()).filter(seen::add).forEach(due::add);
      }
    }
  }

  Place resolve(String base, String reference) {
    String written = Uris.withoutFragment(reference);
    String uri = Uris.resolve(base, written);
    Place resource = named.get(uri);
    Place target =
        resource != null ? find(resource, reference) : resolveElsewhere(base, written, reference);
    if (target == null || !(target.node().isObject() || target.node().isBoolean())) {
      throw Messages.invalid(
          "$ref \""
              + Messages.brief(reference)
              + "\" names no schema in this one or in its references");
    }
    return target;
  }

  private @Nullable Place resolveElsewhere(String base, String written, String reference) {
    JsonDocument exact = dependencies.get(written);
    if (exact != null) {
      return exact.find(exact.root, reference);
    }
    String uri = Uris.resolve(base, written);
    for (Map.Entry<String, JsonDocument> dependency : dependencies.entrySet()) {
      JsonDocument other = dependency.getValue();
      boolean isNamed = Uris.resolve(base, Uris.withoutFragment(dependency.getKey())).equals(uri);
      Place resource = isNamed ? other.root : other.named.get(uri);
      if (resource != null) {
        return other.find(resource, reference);
      }
    }
    return null;
  }

  private @Nullable Place find(Place resource, String reference) {
    String fragment = Uris.fragment(reference);
    if (!fragment.isEmpty() && !fragment.startsWith("/")) {
      return named.get(resource.base() + "#" + fragment);
    }
    Place place = resource;
    for (JsonPointer rest = JsonPointer.compile(fragment); !rest.matches(); rest = rest.tail()) {
      JsonNode node = place.node();
      JsonNode next =
          node.isArray() ? node.get(rest.getMatchingIndex()) : node.get(rest.getMatchingProperty());
      if (next == null) {
        return null;
      }
      place = place.within(next);
    }
    return place;
  }
}
