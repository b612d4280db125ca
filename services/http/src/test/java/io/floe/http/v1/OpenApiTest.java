package io.floe.http.v1;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.http.rest.ApiResponse;
import io.floe.http.testing.Contract;
import io.floe.http.testing.Contract.Operation;
import io.floe.http.testing.FakeDiagnostics;
import io.floe.http.testing.TestCluster;
import io.floe.security.settings.SecuritySettings;
import io.swagger.v3.parser.OpenAPIV3Parser;
import io.swagger.v3.parser.core.models.ParseOptions;
import io.swagger.v3.parser.core.models.SwaggerParseResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OpenApiTest {
  private static final String JSON = "application/json";

  @Test
  void servesAValidDocument() {
    ParseOptions options = new ParseOptions();
    options.setValidateInternalRefs(true);
    String text = TestCluster.shared().client(1).get("/v1/openapi.yaml").text();
    SwaggerParseResult result = new OpenAPIV3Parser().readContents(text, null, options);

    assertThat(result.getMessages()).isEmpty();
    assertThat(
            result.getOpenAPI().getPaths().values().stream()
                .flatMap(path -> path.readOperations().stream()))
        .hasSameSizeAs(Contract.operations())
        .allSatisfy(each -> assertThat(each.getResponses()).containsKey("default"))
        .extracting(each -> each.getOperationId())
        .doesNotContainNull()
        .doesNotHaveDuplicates();
    assertThat(result.getOpenAPI().getComponents().getSchemas().keySet())
        .allSatisfy(
            name ->
                assertThat(text.contains("schemas/" + name + "\""))
                    .as("%s is used", name)
                    .isTrue());
  }

  @Test
  void documentsExactlyTheRoutesAndTheirParameters() {
    List<String> routes =
        Routes.all(
                DiagnosticsRoutes.of(new FakeDiagnostics(1), () -> ApiResponse.ok("")),
                3,
                SecuritySettings.Mode.OFF)
            .stream()
            .filter(route -> !route.isBetweenNodes())
            .map(route -> route.method() + " " + route.template() + new TreeSet<>(route.query()))
            .toList();

    assertThat(Contract.operations().stream().map(each -> each.toString() + names(each, "query")))
        .containsExactlyInAnyOrderElementsOf(routes);
    for (Operation operation : Contract.operations()) {
      assertThat(
              Pattern.compile("\\{(\\w+)}")
                  .matcher(operation.template())
                  .results()
                  .map(match -> match.group(1)))
          .as(operation.toString())
          .containsExactlyInAnyOrderElementsOf(names(operation, "path"));
    }
  }

  @Test
  void theReferencePageListsEveryOperation() throws IOException {
    List<String> listed = new ArrayList<>();
    Pattern row = Pattern.compile("(?m)^\\| `(\\S+)` \\| ([A-Z, ]+) \\|");
    for (var match :
        row.matcher(
                Files.readString(
                    Path.of(System.getProperty("floe.root"), "docs/reference/http-api.md")))
            .results()
            .toList()) {
      Stream.of(match.group(2).split(", ", -1))
          .forEach(method -> listed.add(method + " /v1/" + match.group(1)));
    }
    assertThat(listed)
        .containsExactlyInAnyOrderElementsOf(
            Contract.operations().stream().map(Operation::toString).toList());
  }

  @Test
  void everyChangeHasADryRunExceptProducingLogLevelsAndSessions() {
    assertThat(Contract.operations())
        .filteredOn(
            each -> !each.method().equals("GET") && !names(each, "query").contains("dryRun"))
        .map(Operation::toString)
        .containsExactlyInAnyOrder(
            "POST /v1/topics/{topic}/records",
            "POST /v1/session",
            "DELETE /v1/session",
            "PUT /v1/nodes/{node}/log-levels/{logger}",
            "DELETE /v1/nodes/{node}/log-levels/{logger}");
  }

  @Test
  void theContractCatchesResponsesThatDiffer() {
    String right = "{\"dryRun\": true, \"message\": \"m\"}";
    assertThat(violations(200, JSON, right)).isEmpty();
    assertThat(violations(202, JSON, right)).singleElement().asString().contains("status 202");
    assertThat(violations(200, "text/plain", right))
        .singleElement()
        .asString()
        .contains("text/plain");
    assertThat(violations(409, JSON, right)).singleElement().asString().contains(JSON);
    assertThat(violations(200, JSON, "{\"dryRun\": true}"))
        .singleElement()
        .asString()
        .contains("message");
    assertThat(violations(200, JSON, right.replace("true", "null")))
        .singleElement()
        .asString()
        .contains("dryRun");
    assertThat(violations(200, JSON, right.replace("}", ", \"extra\": 1}")))
        .singleElement()
        .asString()
        .contains("extra");
  }

  private static List<String> violations(int status, String mediaType, String body) {
    return Contract.violations(
        "DELETE", "/v1/topics/t", status, mediaType, body.getBytes(StandardCharsets.UTF_8));
  }

  private static Set<String> names(Operation operation, String place) {
    return operation.parametersIn(place).stream()
        .map(each -> each.get("name").asText())
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
