package io.floe.http.v1.records;

import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;

import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import java.util.List;
import java.util.stream.Stream;

/// The routes of this package.
public final class RecordRoutes {
  private static final String TOPIC = "/v1/topics/{topic}";
  private static final String PARTITION = TOPIC + "/partitions/{partition}";

  private RecordRoutes() {}

  public static List<Route> all() {
    return Stream.concat(
            Route.allOnKafka(offsets()).stream(), records().stream().map(Route::neverOnKafka))
        .toList();
  }

  /// The routes that reveal no record.
  private static List<Route> offsets() {
    return List.of(
        Route.of(
            "GET", TOPIC + "/partitions", Rule.topic(DESCRIBE), Partitions::list, "after", "limit"),
        Route.of("GET", PARTITION, Rule.topic(DESCRIBE), Partitions::get),
        Route.of(
            "DELETE",
            PARTITION + "/records",
            Rule.topic(DELETE),
            RecordDeletion::delete,
            "before",
            "dryRun"),
        Route.of(
            "POST",
            TOPIC + "/replay",
            Rule.topic(READ),
            Replay::step,
            "search",
            "key",
            "header",
            "field",
            "ignoreCase",
            "cursor",
            "dryRun"),
        Partitions.OFFSETS.route());
  }

  private static List<Route> records() {
    return List.of(
        Route.of(
            "GET",
            TOPIC + "/records",
            Rule.topic(READ),
            Reads::topic,
            ReadOptions.parameters("cursor", "partitions")),
        Route.of(
            "GET",
            PARTITION + "/records",
            Rule.topic(READ),
            Reads::partition,
            ReadOptions.parameters()),
        Route.of(
            "GET",
            PARTITION + "/records/{offset}/value",
            Rule.topic(READ),
            ValueDownload::download,
            "isolation"),
        Route.of(
            "POST", TOPIC + "/records", Rule.topic(WRITE), Produce::produce, "key", "partition"),
        LeaderRead.OPERATION.route(),
        LeaderRead.FILTERED.route(),
        RecordWait.OPERATION.route(),
        ValueDownload.BATCH_ROUTE,
        LeaderAppend.route(),
        RecordDeletion.OPERATION.route());
  }
}
