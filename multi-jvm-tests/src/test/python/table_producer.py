"""Confluent's serializers for Avro, Protobuf and JSON Schema, each on the topic of that name.

    table_producer.py ADDRESS URL VERSION

Writes two records of schema version 1 or 2 to each topic: a full one with the id in its prefix, and a
sparse one with the GUID in a header. Before each, it sends a damaged copy. It prints TOPIC and the
offset or the error for each of them. table-rows.json has the rows.
"""

import json
import sys
import uuid
from datetime import date, datetime, time, timezone
from decimal import Decimal

from confluent_kafka import Producer
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, timestamp_pb2

address, url, version = sys.argv[1:]
is_evolved = version == "2"
registry = SchemaRegistryClient({"url": url})


def avro():
    """Version 2 widens id and weight, changes the type of code, adds nested fields and drops the rest."""

    def record(name, **types):
        fields = [{"name": field, "type": kind} for field, kind in types.items()]
        return {"type": "record", "name": name, "fields": fields}

    def optional(kind, **more):
        return ["null", {"type": kind} | more]

    if is_evolved:
        schema = record(
            "Order",
            id="long",
            weight=["null", "double"],
            code=["null", "string"],
            place=["null", record("Place", city="string", zip="int")],
            lines=optional("array", items=record("Line", sku="string", count="int")),
        )
        full = {"id": 2**40, "weight": 0.1, "code": "A7", "place": {"city": "Oslo", "zip": 150}}
        # Every record has lines, because pyiceberg 0.12 reads a null list of structs as an empty one.
        values = [full | {"lines": [{"sku": "c", "count": 2}]}, {"id": 4, "lines": []}]
    else:
        schema = record(
            "Order",
            id="int",
            weight=["null", "float"],
            code=["null", "int"],
            place=["null", record("Place", city="string")],
            price=optional("bytes", logicalType="decimal", precision=22, scale=2),
            at=optional("long", logicalType="timestamp-micros"),
            local=optional("long", logicalType="local-timestamp-millis"),
            due=optional("int", logicalType="date"),
            opens=optional("int", logicalType="time-millis"),
            token=optional("string", logicalType="uuid"),
            state=optional("enum", name="State", symbols=["NEW", "PAID"]),
            digest=optional("fixed", name="Digest", size=2),
            lines=optional("array", items=record("Line", sku="string")),
            counts=optional("map", values="long"),
            either=["null", "int", "string"],
        )
        full = {
            "id": 1,
            "weight": 1.5,
            "code": 7,
            "place": {"city": "Tromsø"},
            "price": Decimal("-12345678901234567890.12"),
            "at": datetime(2024, 2, 29, 12, 0, 0, 123456, timezone.utc),
            "local": datetime(2024, 2, 29, 12, 0, 0, 123000),
            "due": date(1969, 12, 31),
            "opens": time(9, 30),
            "token": uuid.UUID(int=1),
            "state": "PAID",
            "digest": b"\x00\xff",
            "lines": [{"sku": "a"}, {"sku": "b"}],
            "counts": {"a": 1},
            "either": "text",
        }
        values = [full, {"id": 2, "weight": float("nan"), "lines": [], "either": 5}]
    return lambda conf: AvroSerializer(registry, json.dumps(schema), conf=conf), values


def protobuf():
    """Order is the file's second message, so that records need a message index. Version 2 adds a note."""

    def field(name, kind, **more):
        return {"name": name, "type": f"TYPE_{kind}", "label": "LABEL_OPTIONAL"} | more

    def message(name, fields, **more):
        return {"name": name, "field": [each | {"number": i + 1} for i, each in enumerate(fields)]} | more

    fields = [
        field("id", "SINT32"),
        field("serial_number", "UINT64"),
        field("state", "ENUM", typeName=".State"),
        field("at", "MESSAGE", typeName=".google.protobuf.Timestamp"),
        field("place", "MESSAGE", typeName=".Place"),
        field("sizes", "UINT32", label="LABEL_REPEATED"),
        field("tags", "MESSAGE", typeName=".Order.TagsEntry", label="LABEL_REPEATED"),
        field("card", "BYTES", oneofIndex=0),
        field("cash", "BOOL", oneofIndex=0),
    ] + ([field("note", "STRING")] if is_evolved else [])
    entry = message("TagsEntry", [field("key", "STRING"), field("value", "STRING")], options={"mapEntry": True})
    file = {
        "name": "order.proto",
        "syntax": "proto3",
        "dependency": ["google/protobuf/timestamp.proto"],
        "enumType": [{"name": "State", "value": [{"name": "NEW", "number": 0}, {"name": "PAID", "number": 1}]}],
        "messageType": [
            message("Place", [field("city", "STRING")]),
            message("Order", fields, nestedType=[entry], oneofDecl=[{"name": "payment"}]),
        ],
    }
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    pool.Add(json_format.ParseDict(file, descriptor_pb2.FileDescriptorProto()))
    order = message_factory.GetMessageClass(pool.FindMessageTypeByName("Order"))
    if is_evolved:
        values = [order(id=3, note="new"), order(id=4)]
    else:
        full = order(
            id=-1,
            serial_number=2**64 - 1,
            state="PAID",
            at={"seconds": 1709208000, "nanos": 123456000},
            place={"city": "Tromsø"},
            sizes=[1, 2**32 - 1],
            tags={"a": "b"},
            card=b"\x00\xff",
        )
        values = [full, order(id=2, cash=False)]
    return lambda conf: ProtobufSerializer(order, registry, conf), values


def json_schema():
    """Version 2 adds fields with odd names, of which some clash with other columns."""
    properties = {
        "id": {"type": "integer", "minimum": 1},
        "weight": {"type": ["number", "null"]},
        "place": {"type": "object", "properties": {"city": {"type": "string"}}},
        "tags": {"type": "array", "items": {"type": "string"}},
    }
    if is_evolved:
        odd = ["unit price", "1st", "größe🧊", "<b>`\"'/..", "a.b", "place.city", "ID", "_offset", "_file", "select"]
        properties |= dict.fromkeys(odd, {"type": "string"})
        values = [{"id": 3} | {name: name for name in odd}, {"id": 4}]
    else:
        values = [{"id": 1, "weight": 1.5, "place": {"city": "Tromsø"}, "tags": ["a"], "other": [1]}, {"id": 2, "weight": None}]
    schema = {"title": "Order", "type": "object", "properties": properties, "required": ["id"]}
    return lambda conf: JSONSerializer(json.dumps(schema), registry, conf=conf), values


def report(error, record):
    print(record.topic(), error.name() if error else record.offset())


producer = Producer({"bootstrap.servers": address})
registry.set_compatibility(level="NONE")
for topic, (serializer, records) in {"avro": avro(), "protobuf": protobuf(), "json": json_schema()}.items():
    for settings, value in zip([{}, {"schema.id.serializer": header_schema_id_serializer}], records):
        context = SerializationContext(topic, MessageField.VALUE, [])
        encoded = serializer(settings)(value, context)
        # Without its required field, it is still JSON.
        damaged = encoded.replace(b'"id"', b'"di"') if topic == "json" else encoded[:-1]
        for each in [damaged, encoded]:
            producer.produce(topic, each, headers=context.headers, on_delivery=report)
            if producer.flush(60):
                sys.exit("not delivered")
