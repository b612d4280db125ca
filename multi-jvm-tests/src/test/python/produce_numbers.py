"""Produces padded numbers with librdkafka until its input ends, and then prints their count.

    produce_numbers.py ADDRESS TOPIC PARTITIONS CLIENT_ID

The producer is idempotent, and refreshes its metadata often. A record that fails ends the program.
"""

import os
import sys
import threading

from confluent_kafka import Producer

address, topic, partitions, client_id = sys.argv[1:]


def on_delivery(error, _record):
    if error is not None:
        print(error, file=sys.stderr, flush=True)
        os._exit(1)


reader = threading.Thread(target=sys.stdin.read)
reader.start()
producer = Producer(
    {
        "bootstrap.servers": address,
        "client.id": client_id,
        "enable.idempotence": True,
        "topic.metadata.refresh.interval.ms": 300,
        "metadata.max.age.ms": 900_000,
    }
)
number = 0
while reader.is_alive():
    value = str(number).ljust(5000)
    producer.produce(topic, value, partition=number % int(partitions), on_delivery=on_delivery)
    number += 1
    producer.poll(0)
    reader.join(0.005)
producer.flush()
print(number)
