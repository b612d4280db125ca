package io.floe.http.v1.records;

import io.floe.api.log.Admission;
import io.floe.http.rest.Route;
import java.util.List;

/// The routes of this package.
public final class RecordRoutes {
  private static final String TOPIC = "/v1/topics/{topic}";
  private static final String PARTITION = TOPIC + "/partitions/{partition}";

  private RecordRoutes() {}

  public static List<Route> all() {
    Admission admission = new Admission();
    return List.of(
        Route.of("GET", TOPIC + "/partitions", Partitions::list, "after", "limit"),
        Route.of("GET", PARTITION, Partitions::get),
        Route.of(
            "GET",
            TOPIC + "/records",
            Reads::topic,
            ReadOptions.parameters("cursor", "partitions")),
        Route.of("GET", PARTITION + "/records", Reads::partition, ReadOptions.parameters()),
        Route.of("GET", PARTITION + "/records/{offset}/value", ValueDownload::download),
        Route.of("POST", TOPIC + "/records", new Produce(admission)::produce, "key", "partition"),
        Route.of("DELETE", PARTITION + "/records", RecordDeletion::delete, "before", "dryRun"),
        Partitions.OFFSETS.route(),
        LeaderRead.OPERATION.route(),
        RecordWait.OPERATION.route(),
        ValueDownload.BATCH_ROUTE,
        LeaderAppend.route(admission),
        RecordDeletion.OPERATION.route());
  }
}
