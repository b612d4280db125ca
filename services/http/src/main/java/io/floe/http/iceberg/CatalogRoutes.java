package io.floe.http.iceberg;

import static io.floe.model.security.AclOperation.READ;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonRawValue;
import io.floe.api.table.Tables;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.IcebergApi;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.http.rest.TableCalls;
import io.floe.model.security.Resource;
import io.floe.model.table.TableRecord;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The routes of Iceberg's REST catalog API that a reader needs. They ignore unknown parameters,
/// which newer clients may add.
///
/// Source: `open-api/rest-catalog-open-api.yaml` of Apache Iceberg.
public final class CatalogRoutes {
  private static final String FLOE = "floe";
  private static final List<String> LEVELS = List.of(FLOE);
  private static final char LEVEL_SEPARATOR = 0x1f;

  /// What Iceberg and Spark append to a table's name for its metadata tables and versions.
  private static final Pattern TABLE_PART =
      Pattern.compile(
          "(all_)?(entries|manifests|(data_|delete_)?files)|history|snapshots|refs|partitions"
              + "|metadata_log_entries|position_deletes|changes"
              + "|(branch|tag|snapshot_id|at_timestamp)_.+",
          Pattern.CASE_INSENSITIVE);

  private static final String NAMESPACES = "/namespaces";
  private static final String NAMESPACE = NAMESPACES + "/{namespace}";
  private static final String TABLES = NAMESPACE + "/tables";
  private static final String TABLE = TABLES + "/{table}";

  /// Without this list a client assumes that it can write, and reports each scan with a POST.
  private static final List<String> ENDPOINTS =
      List.of(
          endpoint("GET", NAMESPACES),
          endpoint("GET", NAMESPACE),
          endpoint("HEAD", NAMESPACE),
          endpoint("GET", TABLES),
          endpoint("GET", TABLE),
          endpoint("HEAD", TABLE));

  private record Identifier(List<String> namespace, String name) {}

  private record Listing(
      List<Identifier> identifiers, @JsonProperty("next-page-token") @Nullable String next) {}

  private record Loaded(
      @JsonProperty("metadata-location") String location,
      @JsonRawValue String metadata,
      Map<String, String> config) {}

  private CatalogRoutes() {}

  public static List<Route> all() {
    return List.of(
        route(
            "/config",
            Rule.ANY_CALLER,
            _ -> Map.of("defaults", Map.of(), "overrides", Map.of(), "endpoints", ENDPOINTS)),
        route(NAMESPACES, Rule.ANY_CALLER, CatalogRoutes::namespaces),
        route(NAMESPACE, Rule.ANY_CALLER, CatalogRoutes::namespace),
        route(TABLES, Rule.ANY_CALLER, CatalogRoutes::tables),
        route(
            TABLE,
            call -> call.require(READ, Resource.topic(tableName(call))),
            CatalogRoutes::load));
  }

  private static String endpoint(String method, String path) {
    return method + " /v1/{prefix}" + path;
  }

  private static Route route(String path, Rule rule, Function<Call, Object> handler) {
    return Route.of(
        "GET",
        IcebergApi.ROOT + "/v1" + path,
        rule,
        call -> ApiResponse.ok(handler.apply(call)),
        Route.ANY_PARAMETER);
  }

  private static Object namespaces(Call call) {
    String parent = call.query("parent");
    if (parent == null || parent.isEmpty()) {
      return Map.of("namespaces", List.of(LEVELS));
    }
    requireNamespace(parent);
    return Map.of("namespaces", List.of());
  }

  private static Object namespace(Call call) {
    requireNamespace(call.path("namespace"));
    return Map.of("namespace", LEVELS, "properties", Map.of());
  }

  /// Engines load every table that they list, so this leaves out those that would fail. A client
  /// that sends no `pageToken`, not even an empty one, knows no pages and gets all tables.
  private static Listing tables(Call call) {
    requireNamespace(call.path("namespace"));
    String after = call.query("pageToken");
    int size = (int) call.queryNumber("pageSize", 1, Integer.MAX_VALUE, Integer.MAX_VALUE);
    List<Identifier> rest =
        call
            .metadata()
            .tables()
            .byName()
            .tailMap(after == null ? "" : after, false)
            .values()
            .stream()
            .filter(table -> isServed(table) && call.may(READ, Resource.topic(table.name())))
            .map(table -> new Identifier(LEVELS, table.name()))
            .toList();
    return after == null || rest.size() <= size
        ? new Listing(rest, null)
        : new Listing(rest.subList(0, size), rest.get(size - 1).name());
  }

  private static boolean isServed(TableRecord table) {
    return table.catalog().isEmpty() && !table.metadataLocation().isEmpty() && !table.isDropping();
  }

  private static Loaded load(Call call) {
    String name = tableName(call);
    Tables.MetadataFile file = TableCalls.read(call, tables -> tables.load(call.caller(), name));
    return new Loaded(file.location(), file.json(), Map.of());
  }

  /// ClickHouse splits a name at its last dot, so it asks for `shop.orders` as the table `orders`
  /// in the namespace `floe.shop`.
  ///
  /// For `floe.orders.snapshots`, a client first asks for a table `snapshots` in the namespace
  /// `floe.orders`. It goes on to `orders` only if that table is unknown, so the answer must be
  /// neither a denial nor an unknown namespace.
  private static String tableName(Call call) {
    String namespace = dotted(call.path("namespace"));
    String table = call.path("table");
    if (namespace.equals(FLOE)) {
      return table;
    }
    if (namespace.startsWith(FLOE + ".")) {
      String start = namespace.substring(FLOE.length() + 1);
      boolean isPartOfTable = TABLE_PART.matcher(table).matches() && isReadable(call, start);
      if (!isPartOfTable && isReadable(call, start + "." + table)) {
        return start + "." + table;
      }
    }
    throw new Problem(
        404,
        "unknown-table",
        "there is no table %s in the namespace %s; all tables are in '%s'"
            .formatted(Problem.quote(table), Problem.quote(namespace), FLOE));
  }

  private static boolean isReadable(Call call, String name) {
    TableRecord table = call.metadata().tables().byName().get(name);
    return table != null && isServed(table) && call.may(READ, Resource.topic(name));
  }

  private static void requireNamespace(String namespace) {
    if (!namespace.equals(FLOE)) {
      throw Problem.unknown("namespace", dotted(namespace));
    }
  }

  private static String dotted(String namespace) {
    return namespace.replace(LEVEL_SEPARATOR, '.');
  }
}
