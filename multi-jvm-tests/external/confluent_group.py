"""Forms a group with confluent's Python client (librdkafka). Prints one line per thing that is right.

confluent_group.py BOOTSTRAP TOPIC PARTITIONS RECORDS STRATEGY: the topic exists and is empty.
"""

import sys
import time

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer

BOOTSTRAP, TOPIC, PARTITIONS, RECORDS, STRATEGY = (
    sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4]), sys.argv[5])
LIMIT_S = 60
REBALANCED = (KafkaError.ILLEGAL_GENERATION, KafkaError.REBALANCE_IN_PROGRESS, KafkaError.UNKNOWN_MEMBER_ID)


def member(name):
    consumer = Consumer({
        "bootstrap.servers": BOOTSTRAP,
        "group.id": TOPIC,
        "client.id": name,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        "session.timeout.ms": 6000,
        "heartbeat.interval.ms": 300,
        "partition.assignment.strategy": STRATEGY,
    })
    consumer.subscribe([TOPIC])
    return consumer


def commit(consumer, message):
    """Returns False if a rebalance has come between; another reader starts at the last commit."""
    if all(message.partition() != mine.partition for mine in consumer.assignment()):
        return True
    try:
        consumer.commit(message=message, asynchronous=False)
        return True
    except KafkaException as e:
        if e.args[0].code() not in REBALANCED:
            raise
        return False


def read(consumers, until, what):
    """Polls in turn until the condition holds; what came is committed one by one."""
    deadline = time.monotonic() + LIMIT_S
    seen = []
    uncommitted = {}  # newest message of each partition, with its reader
    while uncommitted or not until(seen):
        assert time.monotonic() < deadline, (what, len(seen), [c.assignment() for c in consumers])
        for consumer in consumers:
            message = consumer.poll(0.05)
            if message is not None:
                assert message.error() is None, message.error()
                seen.append((message.partition(), message.offset()))
                uncommitted[message.partition()] = (consumer, message)
            for partition, (reader, newest) in list(uncommitted.items()):
                if reader is consumer and commit(consumer, newest):
                    del uncommitted[partition]
    return seen


def produce(count):
    producer = Producer({"bootstrap.servers": BOOTSTRAP, "enable.idempotence": True})
    for i in range(count):
        producer.produce(TOPIC, value=str(i), partition=i % PARTITIONS)
    assert producer.flush(LIMIT_S) == 0


produce(RECORDS)
first, second = member("first"), member("second")
both = (first, second)
seen = read(both, lambda s: len(set(s)) == RECORDS, "all records")
print("read")
read(both, lambda s: all(len(c.assignment()) == PARTITIONS // 2 for c in both), "an even share")
print("shared")
first.close()
read([second], lambda s: len(second.assignment()) == PARTITIONS, "the whole")
print("taken over")
produce(RECORDS)
more = read([second], lambda s: len(set(s)) == RECORDS, "what came later")
assert not set(more) & set(seen), "read again after a commit"
print("went on at the commit")
second.close()
