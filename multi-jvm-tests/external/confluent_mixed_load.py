"""Transactions and a consumer group of confluent's Python client (librdkafka), until its standard input ends.

confluent_mixed_load.py BOOTSTRAP PARTITIONS TOPIC: one producer writes 0, 1, 2, … to each partition of the topic, one number
to each in a transaction; two members of a group read them. All have default settings.
Each line on its input is answered after 20 more transactions and 100 more records, "gaps COMMIT RECORD": the longest time
in milliseconds between two commits, and between two records of the group, since the last answer. At the end: "read N", or
what went wrong.
"""

import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer

BOOTSTRAP, PARTITIONS, TOPIC = sys.argv[1], int(sys.argv[2]), sys.argv[3]
MEMBERS = 2
SHOWS_TRANSACTIONS, SHOWS_RECORDS = 20, 100
PAUSE_S = 0.03
COMMIT_OFFSETS_EVERY_S = 0.2
REST_LIMIT_S = 60

problems = []
stopping = threading.Event()
written = 0
lock = threading.Lock()


class Flow:
    """How often something happened, and the longest time in which it did not."""

    def __init__(self):
        self.count, self.last, self.longest = 0, time.monotonic(), 0.0

    def happened(self):
        now = time.monotonic()
        with lock:
            self.count += 1
            self.longest = max(self.longest, now - self.last)
            self.last = now

    def take_longest_ms(self):
        with lock:
            longest, self.longest = self.longest, 0.0
        return round(longest * 1000)


commits, records = Flow(), Flow()
next_to_read = [0] * PARTITIONS


def write():
    global written
    producer = Producer({"bootstrap.servers": BOOTSTRAP, "transactional.id": TOPIC})
    producer.init_transactions()
    while not stopping.is_set():
        producer.begin_transaction()
        try:
            for partition in range(PARTITIONS):
                producer.produce(TOPIC, str(written).encode(), partition=partition)
            commit(producer)
        except KafkaException as failure:
            if not failure.args[0].txn_requires_abort():
                raise
            producer.abort_transaction()
            continue
        written += 1
        commits.happened()
        time.sleep(PAUSE_S)


def commit(producer):
    while True:
        try:
            producer.commit_transaction()
            return
        except KafkaException as failure:
            if not failure.args[0].retriable():
                raise


def read():
    consumer = Consumer({
        "bootstrap.servers": BOOTSTRAP,
        "group.id": TOPIC,
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    })
    consumer.subscribe([TOPIC])
    committed_at = time.monotonic()
    while not stopping.is_set() or min(next_to_read) < written:
        message = consumer.poll(0.05)
        if message is None or message.error():
            continue
        records.happened()
        value, partition = int(message.value()), message.partition()
        with lock:
            # After a rebalance some records may come again, but none is left out.
            if value > next_to_read[partition]:
                problems.append(f"partition {partition}: {value} came when {next_to_read[partition]} was next")
            next_to_read[partition] = max(next_to_read[partition], value + 1)
        if time.monotonic() - committed_at > COMMIT_OFFSETS_EVERY_S:
            committed_at = time.monotonic()
            try:
                consumer.commit(asynchronous=False)
            except KafkaException as failure:
                # The group rebalances: whoever gets the partition commits.
                print(f"offsets: {failure}", file=sys.stderr, flush=True)
    consumer.close()


def guarded(work):
    try:
        work()
    except Exception as failure:
        problems.append(f"{work.__name__}: {failure!r}")


threads = [threading.Thread(target=guarded, args=(work,), daemon=True) for work in [write] + [read] * MEMBERS]
for thread in threads:
    thread.start()
for line in sys.stdin:
    until = commits.count + SHOWS_TRANSACTIONS, records.count + SHOWS_RECORDS
    while not problems and (commits.count < until[0] or records.count < until[1]):
        time.sleep(0.01)
    if problems:
        break
    print(f"gaps {commits.take_longest_ms()} {records.take_longest_ms()}", flush=True)

stopping.set()
for thread in threads:
    thread.join(REST_LIMIT_S)
    if thread.is_alive():
        problems.append("a client did not end")
for problem in problems[:10]:
    print(problem)
print(f"read {min(next_to_read)}" if not problems else f"{len(problems)} problems", flush=True)
sys.exit(1 if problems else 0)
