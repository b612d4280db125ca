"""Confluent's serializers for Avro, Protobuf and JSON Schema, each on the topic of that name.

    schema_client.py ADDRESS URLS write FIRST LAST
    schema_client.py ADDRESS URLS read COUNT
    schema_client.py ADDRESS URLS headers

Version N of Order has N - 1 notes, and references Money. Writing registers each version, and
produces the order with that id. Reading prints TOPIC ID CENTS for COUNT records.
`headers` writes one record of each format with its GUID in a header, and prints what it reads.
"""

import json
import sys

from confluent_kafka import Consumer, Producer
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.confluent.types import decimal_pb2
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, json_format, message_factory, timestamp_pb2

address, urls, action, *numbers = sys.argv[1:]
# Each request waits for its retries at a dead node before it tries the next one.
registry = SchemaRegistryClient({"url": urls, "retries.wait.ms": 10})


def notes(version):
    return [f"note{number}" for number in range(1, version)]


def referring(schema_type, order, name, money):
    subject = f"money-{schema_type.lower()}"
    registry.register_schema(subject, Schema(json.dumps(money), schema_type))
    version = registry.get_latest_version(subject).version
    return Schema(json.dumps(order), schema_type, [SchemaReference(name, subject, version)])


def avro_schema(version):
    money = {"type": "record", "name": "shop.Money", "fields": [{"name": "cents", "type": "int"}]}
    fields = [{"name": "id", "type": "int"}, {"name": "price", "type": "shop.Money"}]
    fields += [{"name": name, "type": "string", "default": ""} for name in notes(version)]
    return referring("AVRO", {"type": "record", "name": "shop.Order", "fields": fields}, "shop.Money", money)


def json_schema(version):
    money = {"type": "object", "properties": {"cents": {"type": "integer"}}}
    properties = {"id": {"type": "integer"}, "price": {"$ref": "money.json"}}
    properties |= {name: {"type": "string"} for name in notes(version)}
    order = {"title": "Order", "type": "object", "properties": properties, "additionalProperties": False}
    return referring("JSON", order, "money.json", money)


def protobuf_class(version):
    """Order is the file's second message, so that records need a message index."""
    fields = [
        {"name": "id", "type": "TYPE_INT32"},
        {"name": "price", "type": "TYPE_MESSAGE", "typeName": ".shop.Money"},
        {"name": "at", "type": "TYPE_MESSAGE", "typeName": ".google.protobuf.Timestamp"},
    ] + [{"name": name, "type": "TYPE_STRING"} for name in notes(version)]
    pool = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(timestamp_pb2.DESCRIPTOR.serialized_pb)
    for name, imports, messages in [
        ("money.proto", [], {"Money": [{"name": "cents", "type": "TYPE_INT32"}]}),
        ("order.proto", ["money.proto", "google/protobuf/timestamp.proto"], {"Other": [], "Order": fields}),
    ]:
        types = [
            {"name": message, "field": [{"number": i + 1, "label": "LABEL_OPTIONAL"} | f for i, f in enumerate(own)]}
            for message, own in messages.items()
        ]
        file = {"name": name, "syntax": "proto3", "package": "shop", "dependency": imports, "messageType": types}
        pool.Add(json_format.ParseDict(file, descriptor_pb2.FileDescriptorProto()))
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


def write(first, last):
    producer = Producer({"bootstrap.servers": address, "enable.idempotence": True})
    failures = []
    for version in range(first, last + 1):
        order = {"id": version, "price": {"cents": 100 * version}} | dict.fromkeys(notes(version), "n")
        message = protobuf_class(version)
        for topic, serializer, value in [
            ("avro", AvroSerializer(registry, avro_schema(version)), order),
            ("protobuf", ProtobufSerializer(message, registry), json_format.ParseDict(order, message())),
            ("json", JSONSerializer(json_schema(version), registry), order),
        ]:
            encoded = serializer(value, SerializationContext(topic, MessageField.VALUE))
            producer.produce(topic, encoded, on_delivery=lambda error, _: error and failures.append(error))
    if producer.flush(45) or failures:
        sys.exit(f"not delivered: {failures}")


def read(count):
    """Avro and Protobuf read every version with the second."""
    protobuf = ProtobufDeserializer(protobuf_class(2), schema_registry_client=registry)
    deserializers = {
        "avro": AvroDeserializer(registry, registry.get_version("avro-value", 2).schema),
        "protobuf": lambda value, context: json_format.MessageToDict(protobuf(value, context)),
        "json": JSONDeserializer(None, schema_registry_client=registry),
    }
    for record in consume(deserializers, count):
        context = SerializationContext(record.topic(), MessageField.VALUE)
        order = deserializers[record.topic()](record.value(), context)
        print(record.topic(), order["id"], order["price"]["cents"])


def consume(topics, count):
    consumer = Consumer({"bootstrap.servers": address, "group.id": "python", "auto.offset.reset": "earliest"})
    consumer.subscribe(list(topics))
    for _ in range(count):
        record = consumer.poll(45)
        if record is None or record.error():
            sys.exit(f"no record: {record and record.error()}")
        yield record
    consumer.close()


def nested_class():
    """Cart.Added follows the entry of a map, and has Confluent's decimal type under its older path."""
    pool = descriptor_pool.DescriptorPool()
    for file in [*decimal_pb2.DESCRIPTOR.dependencies, decimal_pb2.DESCRIPTOR]:
        pool.AddSerializedFile(file.serialized_pb)

    def field(name, number, kind, **more):
        return {"name": name, "number": number, "type": f"TYPE_{kind}", "label": "LABEL_OPTIONAL"} | more

    entry = [field("key", 1, "STRING"), field("value", 2, "STRING")]
    cart = {
        "name": "Cart",
        "field": [field("tags", 1, "MESSAGE", typeName=".Cart.TagsEntry", label="LABEL_REPEATED")],
        "nestedType": [
            {"name": "TagsEntry", "field": entry, "options": {"mapEntry": True}},
            {"name": "Added", "field": [field("id", 1, "INT32"), field("d", 2, "MESSAGE", typeName=".confluent.type.Decimal")]},
            {"name": "Removed", "field": [field("removed", 1, "INT32")]},
        ],
    }
    file = {"name": "cart.proto", "syntax": "proto3", "dependency": [decimal_pb2.DESCRIPTOR.name], "messageType": [cart]}
    pool.Add(json_format.ParseDict(file, descriptor_pb2.FileDescriptorProto()))
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("Cart.Added"))


def headers():
    """The reader has a client of its own, so it must ask the registry for each GUID."""
    conf = {"schema.id.serializer": header_schema_id_serializer}
    # The Avro deserializer refuses a payload of less than six bytes, also beside a header.
    order, added = {"id": 7, "price": {"cents": 700000000}}, nested_class()
    producer = Producer({"bootstrap.servers": address})
    for topic, serializer, value in [
        ("avro", AvroSerializer(registry, avro_schema(1), conf=conf), order),
        ("protobuf", ProtobufSerializer(added, registry, conf), added(id=7)),
        ("json", JSONSerializer(json_schema(1), registry, conf=conf), order),
    ]:
        context = SerializationContext(topic, MessageField.VALUE, [])
        producer.produce(topic, serializer(value, context), headers=context.headers)
    if producer.flush(45):
        sys.exit("not delivered")

    other = SchemaRegistryClient({"url": urls})
    protobuf = ProtobufDeserializer(added, schema_registry_client=other)
    deserializers = {
        "avro": AvroDeserializer(other),
        "protobuf": lambda value, context: json_format.MessageToDict(protobuf(value, context)),
        "json": JSONDeserializer(None, schema_registry_client=other),
    }
    for record in consume(deserializers, len(deserializers)):
        context = SerializationContext(record.topic(), MessageField.VALUE, record.headers())
        print(record.topic(), deserializers[record.topic()](record.value(), context)["id"])


{"write": write, "read": read, "headers": headers}[action](*map(int, numbers))
