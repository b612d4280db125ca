"""Works a queue with librdkafka's share consumer, until COUNT records are finished.

    queue_worker.py ADDRESS TOPIC GROUP COUNT

It rejects the value "reject", releases the first delivery of "release", and accepts the rest. Each
poll prints a line of KEY:OFFSET#DELIVERY_COUNT.
"""

import sys

from confluent_kafka import AcknowledgeType, ShareConsumer

address, topic, group, count = sys.argv[1:]
SETTINGS = {"bootstrap.servers": address, "group.id": group, "share.acknowledgement.mode": "explicit"}


def outcome(message):
    if message.error():
        sys.exit(str(message.error()))
    if message.value() == b"reject":
        return AcknowledgeType.REJECT
    if message.value() == b"release" and message.delivery_count() == 1:
        return AcknowledgeType.RELEASE
    return AcknowledgeType.ACCEPT


with ShareConsumer(SETTINGS) as consumer:
    consumer.subscribe([topic])
    unfinished = int(count)
    while unfinished > 0:
        words = []
        for message in consumer.poll(1):
            chosen = outcome(message)
            consumer.acknowledge(message, chosen)
            unfinished -= chosen != AcknowledgeType.RELEASE
            words.append(f"{message.key().decode()}:{message.offset()}#{message.delivery_count()}")
        if words:
            print(*words, flush=True)
        for failure in consumer.commit_sync().values():
            if failure:
                raise failure
