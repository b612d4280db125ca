"""Prints a partition with a Python client, up to the record with the key "end".

    consume.py LIBRARY ADDRESS TOPIC PARTITION ISOLATION_LEVEL START

START is an offset, or @ and a timestamp.
"""

import asyncio
import sys

library, address, topic, index, isolation, start = sys.argv[1:]
SETTINGS = {"bootstrap_servers": address, "isolation_level": isolation, "auto_offset_reset": "none"}
IS_BY_TIME = start.startswith("@")
NUMBER = int(start.lstrip("@"))


def show(record):
    """Prints a record, and returns whether it is the last one."""
    headers = ",".join(f"{name}={value.decode()}" for name, value in record.headers)
    value = "NULL" if record.value is None else record.value.decode()
    print(record.offset, record.timestamp, record.key.decode(), value, f"[{headers}]", flush=True)
    return record.key == b"end"


def with_kafka_python():
    from kafka import KafkaConsumer, TopicPartition

    partition = TopicPartition(topic, int(index))
    consumer = KafkaConsumer(**SETTINGS)
    consumer.assign([partition])
    offset = NUMBER
    if IS_BY_TIME:
        offset = consumer.offsets_for_times({partition: NUMBER})[partition].offset
    consumer.seek(partition, offset)
    while not show(next(consumer)):
        pass
    consumer.close()


async def with_aiokafka():
    from aiokafka import AIOKafkaConsumer, TopicPartition

    partition = TopicPartition(topic, int(index))
    async with AIOKafkaConsumer(**SETTINGS) as consumer:
        consumer.assign([partition])
        consumer.seek(partition, 0 if IS_BY_TIME else NUMBER)
        if IS_BY_TIME:
            found = await consumer.offsets_for_times({partition: NUMBER})
            consumer.seek(partition, found[partition].offset)
        while not show(await consumer.getone()):
            pass


if library == "aiokafka":
    asyncio.run(with_aiokafka())
else:
    with_kafka_python()
