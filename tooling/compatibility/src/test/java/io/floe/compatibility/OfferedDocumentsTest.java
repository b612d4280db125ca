package io.floe.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Clients of a release's `openapi.yaml`, and values for its Helm chart, still fit today's.
final class OfferedDocumentsTest {
  private static final YAMLMapper YAML = new YAMLMapper();

  private static final String API =
      """
      paths:
        /a:
          post:
            parameters: [{in: query, name: limit, schema: {type: integer, maximum: 10}}]
            requestBody:
              content:
                json:
                  schema: {required: [], properties: {mode: {enum: [x, y], nullable: true, minLength: 1}}}
            responses:
              200: {content: {json: {schema: {$ref: "#/Answer"}}}}
      Answer: {required: [ids], properties: {ids: {items: {type: string}}}}
      """;

  @Test
  void keepsRoutesWithTheirParametersFieldsAndStatuses() throws IOException {
    JsonNode today = YAML.readTree(RecordRelease.openApi());
    for (Release release : Release.with(RecordRelease.OPENAPI)) {
      JsonNode recorded = YAML.readTree(release.file(RecordRelease.OPENAPI).toFile());
      assertThat(OpenApi.breaks(recorded, today)).as("since %s", release).isEmpty();
    }
  }

  @Test
  void keepsHelmValues() throws IOException {
    JsonNode today = YAML.readTree(Files.readString(RecordRelease.HELM_SCHEMA));
    for (Release release : Release.with(RecordRelease.HELM_VALUES)) {
      JsonNode recorded = YAML.readTree(release.file(RecordRelease.HELM_VALUES).toFile());
      Schemas schemas = new Schemas(recorded, today);
      schemas.compare("values", recorded, today, Schemas.Direction.FROM_USER);
      assertThat(schemas.breaks()).as("since %s", release).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /a:             | /b:                           | post /a is gone
          name: limit     | name: count                   | post /a query:limit is gone
          name: limit     | name: limit, required: true   | post /a query:limit is now required
          maximum: 10     | maximum: 9                    | post /a query:limit has a lower maximum
          minLength: 1    | minLength: 2                  | post /a body.mode has a higher minLength
          required: []    | required: [mode]              | post /a body.mode is now required
          [x, y]          | [x]                           | post /a body.mode lost the value y
          nullable: true  | nullable: false               | post /a body.mode may no longer be null
          200:            | 201:                          | post /a 200 is gone
          required: [ids] | required: []                  | post /a 200.ids may now be absent
          {ids:           | {names:                       | post /a 200.ids is gone
          type: string    | type: integer                 | post /a 200.ids[] has another type
          type: string    | type: string, nullable: true  | post /a 200.ids[] may now be null
          maximum: 10     | maximum: 11                   |
          [x, y]          | [x, y, z]                     |
          {ids:           | {count: {type: integer}, ids: |
          """)
  void allowsOnlyAdditions(String text, String replacement, String expected) throws IOException {
    assertThat(OpenApi.breaks(YAML.readTree(API), YAML.readTree(API.replace(text, replacement))))
        .isEqualTo(expected == null ? List.of() : List.of(expected));
  }
}
