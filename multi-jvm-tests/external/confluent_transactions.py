"""Consumes, transforms and produces in transactions with confluent's Python client (librdkafka). Prints one line per thing that is right.

confluent_transactions.py BOOTSTRAP INPUT OUTPUT: both topics exist, of one partition each, and are empty.
"""

import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

BOOTSTRAP, INPUT, OUTPUT = sys.argv[1:4]
LIMIT_S = 60
RECORDS = 40
BATCH = 10


def consumer(group, **more):
    return Consumer({
        "bootstrap.servers": BOOTSTRAP,
        "group.id": group,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        "enable.partition.eof": True,
        "isolation.level": "read_committed",
        **more,
    })


def producer(transactional_id):
    made = Producer({"bootstrap.servers": BOOTSTRAP, "transactional.id": transactional_id})
    made.init_transactions(LIMIT_S)
    return made


def next_message(source, deadline):
    while True:
        assert time.monotonic() < deadline, "nothing comes"
        message = source.poll(0.1)
        if message is not None and message.error() is None:
            return message


def values(topic, count):
    """What a committed reader sees of the topic: so many values, and then the end."""
    reader = consumer("reader-of-" + topic)
    reader.assign([TopicPartition(topic, 0, 0)])
    deadline = time.monotonic() + LIMIT_S
    seen, at_end = [], False
    while len(seen) < count or not at_end:
        assert time.monotonic() < deadline, (topic, seen)
        message = reader.poll(0.1)
        if message is not None:
            at_end = message.error() is not None
            if not at_end:
                seen.append(message.value().decode())
    reader.close()
    return seen


filling = producer("python-fills")
filling.begin_transaction()
for i in range(RECORDS):
    filling.produce(INPUT, value=str(i), partition=0)
filling.commit_transaction(LIMIT_S)
assert values(INPUT, RECORDS) == [str(i) for i in range(RECORDS)]
print("committed")

source, sink = consumer("python-group"), producer("python-processes")
source.subscribe([INPUT])
deadline = time.monotonic() + LIMIT_S
done, attempts = 0, 0
while done < RECORDS:
    sink.begin_transaction()
    for _ in range(BATCH):
        message = next_message(source, deadline)
        sink.produce(OUTPUT, value="x" + message.value().decode(), partition=0)
    sink.send_offsets_to_transaction(
        source.position(source.assignment()), source.consumer_group_metadata())
    attempts += 1
    if attempts % 2 == 1:
        sink.flush(LIMIT_S)
        sink.abort_transaction(LIMIT_S)
        for at in source.committed(source.assignment(), timeout=LIMIT_S):
            source.seek(TopicPartition(at.topic, at.partition, max(at.offset, 0)))
    else:
        sink.commit_transaction(LIMIT_S)
        done += BATCH
assert values(OUTPUT, RECORDS) == ["x" + str(i) for i in range(RECORDS)]
assert source.committed([TopicPartition(INPUT, 0)], timeout=LIMIT_S)[0].offset == RECORDS
source.close()
print("processed once")

zombie = producer("python-same")
zombie.begin_transaction()
zombie.produce(OUTPUT, value="of the zombie", partition=0)
zombie.flush(LIMIT_S)
successor = producer("python-same")
try:
    zombie.commit_transaction(LIMIT_S)
    raise AssertionError("not fenced")
except KafkaException as fenced:
    assert fenced.args[0].fatal(), fenced
successor.begin_transaction()
successor.produce(OUTPUT, value="of the next", partition=0)
successor.commit_transaction(LIMIT_S)
assert values(OUTPUT, RECORDS + 1)[-1] == "of the next"
print("fenced")
