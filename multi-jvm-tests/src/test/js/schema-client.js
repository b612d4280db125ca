// Confluent's serializers, for the topics and schemas that schema_client.py describes. Records come
// from `floe consume --json`, and go to `floe produce --from-json`.
//
//     schema-client.js URL write TOPIC VERSION
//     schema-client.js URL read

import { createInterface } from 'node:readline';
import { create, createFileRegistry, fromJson } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema, file_google_protobuf_timestamp as timestampFile } from '@bufbuild/protobuf/wkt';
import confluent from '@confluentinc/schemaregistry';

const [url, action, topic, number] = process.argv.slice(2);
const client = new confluent.SchemaRegistryClient({ baseURLs: [url] });
const { VALUE } = confluent.SerdeType;
const version = Number(number);
const note = `note${version - 1}`;
const order = { id: version, price: { cents: 100 * version }, [note]: 'n' };

/** Registers the latest schema with one more note, and returns a serializer that uses it. */
async function evolved(Serializer, addNote) {
  const subject = `${topic}-value`;
  const { schema, schemaType, references } = await client.getLatestSchemaMetadata(subject);
  const parsed = JSON.parse(schema);
  addNote(parsed);
  const id = await client.register(subject, { schema: JSON.stringify(parsed), schemaType, references });
  return new Serializer(client, VALUE, { useSchemaId: id });
}

function protobufFile(name, dependency, messages) {
  const messageType = Object.entries(messages).map(([message, fields]) => ({
    name: message,
    field: fields.map((field, index) => ({ number: index + 1, label: 'LABEL_OPTIONAL', jsonName: field.name, ...field })),
  }));
  return fromJson(FileDescriptorProtoSchema, { name, syntax: 'proto3', package: 'shop', dependency, messageType });
}

function serializeProtobuf() {
  const money = protobufFile('money.proto', [], { Money: [{ name: 'cents', type: 'TYPE_INT32' }] });
  const file = protobufFile('order.proto', ['money.proto', 'google/protobuf/timestamp.proto'], {
    Other: [],
    Order: [
      { name: 'id', type: 'TYPE_INT32' },
      { name: 'price', type: 'TYPE_MESSAGE', typeName: '.shop.Money' },
      { name: 'at', type: 'TYPE_MESSAGE', typeName: '.google.protobuf.Timestamp' },
      ...Array.from({ length: version - 1 }, (_, index) => ({ name: `note${index + 1}`, type: 'TYPE_STRING' })),
    ],
  });
  const type = createFileRegistry(file, (name) => (name === 'money.proto' ? money : timestampFile)).getMessage('shop.Order');
  const serializer = new confluent.ProtobufSerializer(client, VALUE, { autoRegisterSchemas: true });
  serializer.registry.add(type);
  return serializer.serialize(topic, create(type, order));
}

async function serialize() {
  if (topic === 'protobuf') return serializeProtobuf();
  const serializer = topic === 'avro'
    ? await evolved(confluent.AvroSerializer, (schema) => schema.fields.push({ name: note, type: 'string', default: '' }))
    : await evolved(confluent.JsonSerializer, (schema) => Object.assign(schema.properties, { [note]: { type: 'string' } }));
  return serializer.serialize(topic, order);
}

if (action === 'write') {
  process.stdout.write(`${JSON.stringify({ valueBase64: (await serialize()).toString('base64') })}\n`);
} else {
  const deserializers = {
    avro: new confluent.AvroDeserializer(client, VALUE, {}),
    protobuf: new confluent.ProtobufDeserializer(client, VALUE, {}),
    json: new confluent.JsonDeserializer(client, VALUE, { validate: true }),
  };
  for await (const line of createInterface({ input: process.stdin })) {
    const record = JSON.parse(line);
    const bytes = record.valueBase64 ? Buffer.from(record.valueBase64, 'base64') : Buffer.from(record.value);
    const { id, price } = await deserializers[record.topic].deserialize(record.topic, bytes);
    process.stdout.write(`${record.topic} ${id} ${price.cents}\n`);
  }
}
