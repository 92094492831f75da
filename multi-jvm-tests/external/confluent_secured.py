"""Writes a record to a topic and prints all records of it, with the security settings that are given.

Arguments: bootstrap servers, topic, and settings as key=value. The setting "token" is a token for OAUTHBEARER.
"""

import sys
import time

from confluent_kafka import OFFSET_BEGINNING, Consumer, Producer, TopicPartition

servers, topic, *settings = sys.argv[1:]
config = {"bootstrap.servers": servers, **dict(setting.split("=", 1) for setting in settings)}

token = config.pop("token", None)
if token:
    config["oauth_cb"] = lambda _: (token, time.time() + 600)

producer = Producer(config)
producer.produce(topic, "from python")
if producer.flush(30):
    sys.exit("the record was not delivered")

consumer = Consumer({**config, "group.id": "external"})
consumer.poll(1)  # calls oauth_cb
partition = TopicPartition(topic, 0, OFFSET_BEGINNING)
_, end = consumer.get_watermark_offsets(partition, timeout=30)
consumer.assign([partition])
for _ in range(end):
    message = consumer.poll(30)
    if message is None or message.error():
        sys.exit(f"no record: {message and message.error()}")
    print(message.value().decode())
consumer.close()
