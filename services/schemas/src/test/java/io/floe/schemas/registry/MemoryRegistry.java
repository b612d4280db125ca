package io.floe.schemas.registry;

import io.floe.model.metadata.FeatureLevel;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.RegistrySettings;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.SchemaState;
import io.floe.schemas.Examples;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.SchemaCache;
import io.floe.schemas.SchemaDefinition;
import java.util.List;
import java.util.function.BooleanSupplier;

/// A registry on one node, with short ways to call it. Single quotes stand for double ones.
final class MemoryRegistry implements RegistryStore {
  SchemaState state = SchemaState.EMPTY;
  FeatureLevel level = FeatureLevel.HIGHEST;
  BooleanSupplier hasClientLeft = () -> false;
  final Registry registry = new Registry(this, new SchemaCache());

  private final SchemaFormat format;

  MemoryRegistry(SchemaFormat format) {
    this.format = format;
  }

  @Override
  public SchemaState local() {
    return state;
  }

  @Override
  public SchemaState latest() {
    return state;
  }

  @Override
  public boolean propose(SchemaChange change, long checkedRevision) {
    state = state.apply(SchemaRules.decide(state, change, checkedRevision));
    return true;
  }

  @Override
  public FeatureLevel featureLevel() {
    return level;
  }

  @Override
  public boolean isAbandoned() {
    return hasClientLeft.getAsBoolean();
  }

  SchemaDefinition definition(String text, SchemaReference... references) {
    return new SchemaDefinition(format, Examples.quoted(text), List.of(references));
  }

  Registry.Submission submission(
      String subject, String text, boolean normalizes, SchemaReference... references) {
    return new Registry.Submission(subject, definition(text, references), normalizes, 0, 0);
  }

  /// Returns the id.
  int register(String subject, String text, SchemaReference... references) {
    return registry.register(submission(subject, text, false, references)).version().id();
  }

  /// The id, or 0 if the subject does not have the schema.
  int lookUp(Registry.Submission request) {
    try {
      return registry.lookUp(request, false).version().id();
    } catch (SchemaRefusal refusal) {
      if (refusal.kind() != SchemaRefusal.Cause.UNKNOWN_SCHEMA) {
        throw refusal;
      }
      return 0;
    }
  }

  int lookUp(String subject, String text, SchemaReference... references) {
    return lookUp(submission(subject, text, false, references));
  }

  void configure(String subject, RegistrySettings settings) {
    registry.change(subject, _ -> new SchemaChange.Configure(subject, settings));
  }

  Registry.Found importAs(String subject, int id, String text) {
    configure(subject, RegistrySettings.NONE.withMode(RegistryMode.IMPORT));
    Registry.Found found =
        registry.register(new Registry.Submission(subject, definition(text), false, id, 1));
    configure(subject, RegistrySettings.NONE);
    return found;
  }

  ParsedSchema parsed(int id) {
    return registry.parsed(state, state.schema(id));
  }
}
