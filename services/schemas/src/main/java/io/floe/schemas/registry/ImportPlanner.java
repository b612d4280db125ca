package io.floe.schemas.registry;

import io.floe.model.schema.SchemaLimits;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.StoredSchema;
import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.SchemaGuids;
import io.floe.schemas.SchemaResolver;
import io.floe.schemas.format.Messages;
import io.floe.schemas.registry.ImportPlan.KnownId;
import io.floe.schemas.registry.ImportPlan.SourceVersion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// Makes an [ImportPlan].
final class ImportPlanner {
  private final Map<SubjectVersion, SourceVersion> source = new TreeMap<>();
  private final Map<Integer, String> fingerprints = new HashMap<>();
  private final Set<Integer> storedIds = new HashSet<>();
  private final Map<SubjectVersion, Integer> targetIds = new HashMap<>();
  private final Set<SubjectVersion> deletedInTarget = new HashSet<>();
  private final SchemaResolver resolver = new SchemaResolver(this::definition);
  private final Set<SubjectVersion> visited = new HashSet<>();
  private final List<SourceVersion> registrations = new ArrayList<>();
  private final Deque<SubjectVersion> deletions = new ArrayDeque<>();
  private final Map<Integer, SourceVersion> foreignGuids = new TreeMap<>();
  private final List<String> conflicts = new ArrayList<>();
  private long sizeBytes;
  private int presentCount;

  ImportPlanner(List<SourceVersion> versions, List<KnownId> target) {
    versions.forEach(version -> source.put(version.address(), version));
    for (KnownId known : target) {
      fingerprints.put(known.id(), known.fingerprint());
      sizeBytes += known.sizeBytes();
      for (KnownId.Use use : known.versions()) {
        SubjectVersion address = new SubjectVersion(use.subject(), use.version());
        storedIds.add(known.id());
        targetIds.put(address, known.id());
        if (use.deleted()) {
          deletedInTarget.add(address);
        }
      }
    }
  }

  ImportPlan plan() {
    source.values().forEach(this::visit);
    if (sizeBytes > SchemaLimits.REGISTRY_BYTES_MAX) {
      conflicts.add(
          "the registry would have %d bytes; its limit is %d"
              .formatted(sizeBytes, SchemaLimits.REGISTRY_BYTES_MAX));
    }
    return new ImportPlan(
        registrations,
        List.copyOf(deletions),
        List.copyOf(foreignGuids.values()),
        presentCount,
        conflicts);
  }

  private SchemaDefinition definition(SubjectVersion address) {
    SourceVersion version = source.get(address);
    if (version == null) {
      throw Messages.invalid("the referenced " + address.describe() + " does not exist");
    }
    return version.definition();
  }

  private void visit(SourceVersion version) {
    if (!visited.add(version.address())) {
      return;
    }
    try {
      SchemaRules.requireValidName(version.address().subject());
      // Parsing comes first, because it refuses a chain of references that has no end.
      ParsedSchema parsed = resolver.parse(version.definition());
      boolean isPlain = parsed.fingerprint().hex().equals(fingerprints.get(version.id()));
      StoredSchema schema =
          parsed.stored(isPlain ? parsed.fingerprint() : parsed.indexedFingerprint());
      SchemaRules.requireSize(schema);
      for (SchemaReference reference : schema.references()) {
        SourceVersion target = Objects.requireNonNull(source.get(reference.target()));
        visit(target);
        if (target.isDeleted() && !version.isDeleted()) {
          report(version, "it references " + target.address().describe() + ", which is deleted");
        }
      }
      add(version, schema);
    } catch (SchemaRefusal refusal) {
      report(version, refusal.text());
    }
  }

  private void add(SourceVersion version, StoredSchema schema) {
    SubjectVersion address = version.address();
    int id = version.id();
    String known = fingerprints.putIfAbsent(id, schema.fingerprint().hex());
    Integer present = targetIds.get(address);
    if (id < 1 || id > SchemaLimits.IMPORTED_ID_MAX) {
      report(version, "its id is not from 1 to " + SchemaLimits.IMPORTED_ID_MAX);
    } else if (known != null && !known.equals(schema.fingerprint().hex())) {
      report(version, "id " + id + " belongs to another schema here");
    } else if (present != null && present != id) {
      report(version, "this version has id " + present + " here");
    } else if (present != null) {
      presentCount++;
    } else {
      registrations.add(version);
      sizeBytes +=
          SchemaLimits.entryBytes(address.subject())
              + (known == null ? SchemaLimits.ID_BYTES : 0)
              + (storedIds.add(id) ? schema.sizeBytes() : 0);
    }
    // The target may hold another spelling of an id that it has, so only it can tell that GUID.
    if (version.guid() != null
        && (known != null || !version.guid().equals(SchemaGuids.compute(schema)))) {
      foreignGuids.putIfAbsent(id, version);
    }
    if (version.isDeleted() && !deletedInTarget.contains(address)) {
      deletions.addFirst(address);
    }
  }

  private void report(SourceVersion version, String problem) {
    conflicts.add("%s (id %d): %s".formatted(version.address().describe(), version.id(), problem));
  }
}
