"""An idempotent producer of confluent's Python client (librdkafka) under a steady load, until its standard input ends.

confluent_load.py BOOTSTRAP PARTITIONS RECORDS_PER_SECOND TOPIC...: writes 0, 1, 2, … to each partition of each topic.
The client has its default settings, so it waits for the answer to a request for 30 seconds.
Each line on its input is answered once every partition has acknowledged 50 more records, "gap MS ALL": the longest time
without an acknowledgement of one partition, and of all of them, since the last answer. At the end: "acknowledged N", or
what went wrong.
"""

import select
import sys
import time

from confluent_kafka import KafkaError, Producer

BOOTSTRAP, PARTITIONS, RATE, TOPICS = sys.argv[1], int(sys.argv[2]), int(sys.argv[3]), sys.argv[4:]
FLUSH_LIMIT_S = 60
SHOWS_FLOW = 50

problems = []
acknowledged = 0


def on_error(error):
    if error.fatal() or error.code() == KafkaError._FATAL:
        problems.append(f"fatal: {error}")


producer = Producer({
    "bootstrap.servers": BOOTSTRAP,
    "enable.idempotence": True,
    "error_cb": on_error,
})
places = [(topic, partition) for topic in TOPICS for partition in range(PARTITIONS)]
next_value = dict.fromkeys(places, 0)
last_acknowledged = dict.fromkeys(places, time.monotonic())
last_of_any = time.monotonic()
longest_gap = longest_of_all = 0.0
missing = {}


def delivered(error, message):
    global acknowledged, last_of_any, longest_gap, longest_of_all
    place = (message.topic(), message.partition())
    if error is not None:
        problems.append(f"{place} {message.value()}: {error}")
        return
    acknowledged += 1
    now = time.monotonic()
    longest_gap = max(longest_gap, now - last_acknowledged[place])
    longest_of_all = max(longest_of_all, now - last_of_any)
    last_acknowledged[place] = last_of_any = now
    if place in missing:
        missing[place] -= 1
        if missing[place] == 0:
            del missing[place]
            if not missing:
                print(f"gap {longest_gap * 1000:.0f} {longest_of_all * 1000:.0f}", flush=True)
                longest_gap = longest_of_all = 0.0


started = time.monotonic()
sent = 0
while True:
    if select.select([sys.stdin], [], [], 0)[0]:
        line = sys.stdin.readline()
        if not line:
            break
        missing = dict.fromkeys(places, SHOWS_FLOW)
    due = int((time.monotonic() - started) * RATE)
    while sent < due:
        place = places[sent % len(places)]
        topic, partition = place
        try:
            producer.produce(topic, str(next_value[place]).encode(), partition=partition, on_delivery=delivered)
        except BufferError:
            break
        next_value[place] += 1
        sent += 1
    producer.poll(0.002)

left = producer.flush(FLUSH_LIMIT_S)
if left:
    problems.append(f"{left} records have no answer")
for problem in problems[:10]:
    print(problem)
print(f"acknowledged {acknowledged}" if not problems else f"{len(problems)} problems", flush=True)
sys.exit(1 if problems else 0)
