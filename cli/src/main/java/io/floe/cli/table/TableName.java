package io.floe.cli.table;

import io.floe.cli.http.ApiClient;
import io.floe.cli.output.CommandFailure;
import picocli.CommandLine.Parameters;

/// The parameter of a command about one table.
final class TableName {
  static final String ALL = "/v1/tables";

  @Parameters(paramLabel = "TABLE", description = "The name of the table's topic.")
  String name = "";

  String path() {
    if (name.isEmpty()) {
      throw CommandFailure.usage("the table's name is empty");
    }
    return ALL + "/" + ApiClient.encode(name);
  }
}
