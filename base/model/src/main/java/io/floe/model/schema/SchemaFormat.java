package io.floe.model.schema;

/// The language of a schema. The names are those of Confluent's API, and the order is stored.
public enum SchemaFormat {
  AVRO,
  PROTOBUF,
  JSON
}
