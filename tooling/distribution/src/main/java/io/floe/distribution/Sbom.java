package io.floe.distribution;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.floe.distribution.Library.Work;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

/// Writes the archive's software bill of materials in CycloneDX 1.6. The same jars and runtime give
/// the same document, so it has no timestamp.
final class Sbom {
  private static final String FLOE = "floe";
  private static final String RUNTIME = "java-runtime";

  private final JsonGenerator json;

  private Sbom(JsonGenerator json) {
    this.json = json;
  }

  /// The runtime is described as the one that runs this code, from which the archive's was linked.
  static void write(Path file, String version, List<Library> libraries) throws IOException {
    try (JsonGenerator json = new JsonFactory().createGenerator(Files.newOutputStream(file))) {
      new Sbom(json.useDefaultPrettyPrinter()).document(version, libraries);
      json.writeRaw('\n');
    }
  }

  private void document(String version, List<Library> libraries) throws IOException {
    json.writeStartObject();
    json.writeStringField("bomFormat", "CycloneDX");
    json.writeStringField("specVersion", "1.6");
    json.writeStringField("serialNumber", "urn:uuid:" + serialNumber(libraries));
    json.writeNumberField("version", 1);
    json.writeObjectFieldStart("metadata");
    json.writeFieldName("component");
    startComponent("application", new Work(FLOE, "Apache-2.0", ""));
    json.writeStringField("bom-ref", FLOE);
    json.writeStringField("version", version);
    json.writeEndObject();
    json.writeEndObject();

    json.writeArrayFieldStart("components");
    runtime();
    for (Library library : libraries) {
      library(library);
    }
    json.writeEndArray();

    json.writeArrayFieldStart("dependencies");
    json.writeStartObject();
    json.writeStringField("ref", FLOE);
    json.writeArrayFieldStart("dependsOn");
    json.writeString(RUNTIME);
    for (Library library : libraries) {
      json.writeString(library.packageUrl());
    }
    json.writeEndArray();
    json.writeEndObject();
    json.writeEndArray();
    json.writeEndObject();
  }

  private void runtime() throws IOException {
    startComponent(
        "platform", new Work("OpenJDK", "GPL-2.0-only WITH Classpath-exception-2.0", ""));
    json.writeStringField("bom-ref", RUNTIME);
    json.writeStringField("publisher", System.getProperty("java.vendor"));
    json.writeStringField("version", Runtime.version().toString());
    json.writeStringField("purl", "pkg:generic/openjdk@" + System.getProperty("java.version"));
    location("runtime");
    json.writeEndObject();
  }

  private void library(Library library) throws IOException {
    startComponent("library", library.work());
    json.writeStringField("bom-ref", library.packageUrl());
    json.writeStringField("group", library.group());
    json.writeStringField("version", library.version());
    json.writeStringField("purl", library.packageUrl());
    listOfOne("hashes", "alg", "SHA-256", "content", sha256(library.jar()));
    location("lib/" + library.jar().getFileName());
    if (!library.source().isEmpty()) {
      listOfOne("externalReferences", "type", "vcs", "url", library.source());
    }
    if (!library.bundles().isEmpty()) {
      json.writeArrayFieldStart("components");
      for (Work bundle : library.bundles()) {
        startComponent("library", bundle);
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    json.writeEndObject();
  }

  private void startComponent(String type, Work work) throws IOException {
    json.writeStartObject();
    json.writeStringField("type", type);
    json.writeStringField("name", work.name());
    listOfOne("licenses", "expression", work.license());
    if (!work.copyright().isEmpty()) {
      json.writeStringField("copyright", work.copyright());
    }
  }

  private void location(String path) throws IOException {
    json.writeObjectFieldStart("evidence");
    listOfOne("occurrences", "location", path);
    json.writeEndObject();
  }

  /// Writes an array with one object, whose fields are given as name, value, name, value.
  private void listOfOne(String name, String... fields) throws IOException {
    json.writeArrayFieldStart(name);
    json.writeStartObject();
    for (int i = 0; i < fields.length; i += 2) {
      json.writeStringField(fields[i], fields[i + 1]);
    }
    json.writeEndObject();
    json.writeEndArray();
  }

  private static UUID serialNumber(List<Library> libraries) throws IOException {
    StringBuilder content = new StringBuilder();
    content.append(System.getProperty("java.vendor")).append(Runtime.version());
    for (Library library : libraries) {
      content.append(sha256(library.jar()));
    }
    return UUID.nameUUIDFromBytes(content.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static String sha256(Path file) throws IOException {
    try {
      return HexFormat.of()
          .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
