"""Prints the partition of each record that librdkafka has produced or consumed, until its input ends.

    progress.py producer|consumer ADDRESS TOPIC PARTITIONS

The producer is idempotent, and writes to each partition ten times a second. A record that fails ends
the program. The consumer is the only member of its group. All other settings are the defaults.
"""

import os
import sys
import threading
import time

from confluent_kafka import Consumer, Producer

role, address, topic, partitions = sys.argv[1:]


def end_with_input():
    sys.stdin.read()
    os._exit(0)


def on_delivery(error, record):
    if error is not None:
        print(error, file=sys.stderr, flush=True)
        os._exit(1)
    print(record.partition(), flush=True)


def produce():
    producer = Producer({"bootstrap.servers": address, "enable.idempotence": True})
    while True:
        for partition in range(int(partitions)):
            producer.produce(topic, b"librdkafka", partition=partition, on_delivery=on_delivery)
        time.sleep(0.1)
        producer.poll(0)


def consume():
    consumer = Consumer({"bootstrap.servers": address, "group.id": topic + "-librdkafka"})
    consumer.subscribe([topic])
    while True:
        record = consumer.poll()
        if record.error() is None:
            print(record.partition(), flush=True)
        else:
            print(record.error(), file=sys.stderr, flush=True)


threading.Thread(target=end_with_input, daemon=True).start()
if role == "consumer":
    consume()
else:
    produce()
