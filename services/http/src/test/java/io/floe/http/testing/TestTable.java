package io.floe.http.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;
import org.apache.iceberg.inmemory.InMemoryFileIO;
import org.apache.iceberg.rest.RESTCatalog;

/// An append table of a topic with one partition. After its first round, only a flush commits.
public record TestTable(Client client, String name) {
  /// Returns once the table has one row.
  public static TestTable create(Client client, String name) {
    String topic =
        "{'name': '%s', 'partitions': 1, 'configs': {'floe.table': 'append', 'floe.table.interval.ms': '86400000'}}"
            .formatted(name);
    client.send("POST", "/v1/topics", topic.replace('\'', '"')).json(201);
    TestTable table = new TestTable(client, name);
    table.produce();
    table.flushUntil(1);
    return table;
  }

  /// Iceberg's client of a node's catalog. It reads no file.
  public static RESTCatalog catalog(Client node, Map<String, String> settings) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("uri", node.request("/iceberg").build().uri().toString());
    all.put("io-impl", InMemoryFileIO.class.getName());
    RESTCatalog catalog = new RESTCatalog();
    catalog.initialize("test", all);
    return catalog;
  }

  public String path() {
    return "/v1/tables/" + name;
  }

  public JsonNode status() {
    return client.get(path()).json(200);
  }

  public void produce() {
    client
        .send("POST", "/v1/topics/" + name + "/records", "{\"records\": [{\"value\": \"{}\"}]}")
        .json(200);
  }

  public void flushUntil(int rows) {
    Eventually.holds(
        () -> {
          JsonNode status = client.send("POST", path() + "/flush").json(202);
          assertThat(status.at("/contents/rows").asInt()).as("%s", status).isEqualTo(rows);
          assertThat(status.get("lagRecords").asInt()).isZero();
          client.get("/iceberg/v1/namespaces/floe/tables/" + name).json(200);
        });
  }

  public void setMode(String mode) {
    client
        .send(
            "PATCH",
            "/v1/topics/" + name + "/config",
            "{\"configs\": {\"floe.table\": \"" + mode + "\"}}")
        .json(200);
  }
}
