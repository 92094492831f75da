"""Confluent's Python client at a schema registry, with its serialisers for Avro, JSON Schema and Protobuf.

  api REGISTRY                   uses all that the client has, and prints one line per thing that is right
  write REGISTRY BROKERS FORMAT  registers an order that refers to money, and writes three of them
  read REGISTRY BROKERS FORMAT WRITER...   reads what clients have written
"""

import json
import sys

from confluent_kafka import Consumer, Producer
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.schema_registry.schema_registry_client import ConfigCompatibilityLevel, ServerConfig
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from google.protobuf.json_format import MessageToDict

ORDERS = [{"id": i, "price": {"currency": "EUR", "cents": 790 + i}} for i in range(3)]

MONEY_AVRO = {
    "type": "record",
    "name": "Money",
    "namespace": "shop",
    "fields": [{"name": "currency", "type": "string"}, {"name": "cents", "type": "int"}],
}
ORDER_AVRO = {
    "type": "record",
    "name": "Order",
    "namespace": "shop",
    "fields": [{"name": "id", "type": "int"}, {"name": "price", "type": "shop.Money"}],
}
MONEY_JSON = {
    "$id": "money.json",
    "$schema": "http://json-schema.org/draft-07/schema#",
    "title": "Money",
    "type": "object",
    "properties": {"currency": {"type": "string"}, "cents": {"type": "integer"}},
}
ORDER_JSON = {
    "$schema": "http://json-schema.org/draft-07/schema#",
    "title": "Order",
    "type": "object",
    "properties": {"id": {"type": "integer"}, "price": {"$ref": "money.json"}},
}


def expect(what, expected, actual):
    if expected != actual:
        sys.exit(f"{what}: {actual!r} instead of {expected!r}")
    print(what)


def refused(what, status, call):
    """Expects that the registry responds with that status and a code that belongs to it."""
    try:
        result = call()
    except SchemaRegistryError as e:
        expect(what, (status, str(status)), (e.http_status_code, str(e.error_code)[:3]))
    else:
        sys.exit(f"{what}: {result!r} instead of {status}")


def text(schema):
    return json.dumps(schema)


def ride(*fields):
    return Schema(
        text({"type": "record", "name": "Ride", "fields": [{"name": f, "type": "int", "default": 0} for f in fields]}),
        "AVRO",
    )


def api(url):
    client = SchemaRegistryClient({"url": url})

    def fresh():
        return SchemaRegistryClient({"url": url})

    expect("types", ["AVRO", "JSON", "PROTOBUF"], sorted(client.get_schema_types()))
    expect("contexts", ["."], client.get_contexts())
    first = client.register_schema("py/rides value", ride("km"))
    expect("registered again", first, fresh().register_schema("py/rides value", ride("km"), True))
    full = client.register_schema_full_response("py/rides value", ride("km", "city"))
    expect("with its GUID", full.schema_id, fresh().get_schema_by_guid(full.guid) and full.schema_id)
    expect("versions", [1, 2], client.get_versions("py/rides value"))
    expect("a page of versions", [2], client.get_versions("py/rides value", offset=1, limit=1))
    expect("latest", 2, client.get_latest_version("py/rides value").version)
    expect("version", first, client.get_version("py/rides value", 1).schema_id)
    expect("looked up", 1, fresh().lookup_schema("py/rides value", ride("km")).version)
    expect("subjects", True, "py/rides value" in client.get_subjects())
    expect("subjects of an id", ["py/rides value"], client.get_subjects_by_schema_id(first))
    expect("versions of an id", [1], [one.version for one in client.get_schema_versions(first)])
    refused("not registered", 404, lambda: client.lookup_schema("py/rides value", ride("other")))
    refused("no such id", 404, lambda: client.get_schema(100_000))
    refused("no such subject", 404, lambda: client.get_latest_version("py/none"))
    refused("no schema", 422, lambda: client.register_schema("py/bad", Schema("{", "AVRO")))

    other = Schema('"string"', "AVRO")
    expect("compatible", True, client.test_compatibility("py/rides value", ride("km", "time")))
    expect("not compatible", False, client.test_compatibility("py/rides value", other))
    expect("not with all", False, client.test_compatibility_all_versions("py/rides value", other))
    refused("incompatible", 409, lambda: client.register_schema("py/rides value", other))
    refused("no level", 404, lambda: client.get_compatibility("py/rides value"))
    expect("level", "FULL", client.set_compatibility("py/rides value", "FULL")["compatibility"])
    expect("level read", "FULL", client.get_compatibility("py/rides value"))
    config = ServerConfig(compatibility=ConfigCompatibilityLevel.NONE, compatibility_group="application.major.version")
    expect("config", "NONE", client.set_config("py/rides value", config)["compatibility"])
    expect("config read", "application.major.version", client.get_config("py/rides value").compatibility_group)
    expect("config deleted", "NONE", client.delete_config("py/rides value").compatibility_level)
    expect("level of all", "BACKWARD", client.get_compatibility())

    expect("mode of all", "READWRITE", client.get_global_mode())
    expect("mode", "READONLY", client.update_mode("py/rides value", "READONLY"))
    refused("read only", 422, lambda: client.register_schema("py/rides value", ride("x")))
    expect("mode deleted", "READONLY", client.delete_mode("py/rides value"))
    refused("no mode", 404, lambda: client.get_mode("py/rides value"))

    expect("associations", [], client.get_associations_by_resource_name("rides", "-", "topic", ["value"]))
    expect("deleted version", 1, client.delete_version("py/rides value", 1))
    expect("deleted ones listed", [1, 2], client.get_versions("py/rides value", deleted=True))
    refused("deleted one", 404, lambda: fresh().get_version("py/rides value", 1))
    expect("deleted subject", [2], client.delete_subject("py/rides value"))
    expect("gone for good", [1, 2], client.delete_subject("py/rides value", permanent=True))


def message_types():
    """The classes that protoc would make of order.proto and money.proto."""
    pool = descriptor_pool.DescriptorPool()
    field = descriptor_pb2.FieldDescriptorProto

    def add(name, message, fields, imports):
        file = descriptor_pb2.FileDescriptorProto(name=name, package="shop", syntax="proto3", dependency=imports)
        kind = file.message_type.add(name=message)
        for number, (one, type_name) in enumerate(fields.items(), 1):
            kind.field.add(
                name=one,
                number=number,
                label=field.LABEL_OPTIONAL,
                type=field.TYPE_MESSAGE if type_name.startswith(".") else getattr(field, "TYPE_" + type_name),
                type_name=type_name if type_name.startswith(".") else None,
                json_name=one,
            )
        pool.Add(file)

    add("money.proto", "Money", {"currency": "STRING", "cents": "INT32"}, [])
    add("order.proto", "Order", {"id": "INT32", "price": ".shop.Money"}, ["money.proto"])
    return message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))


def with_reference(client, kind, name, subject, money, order):
    """An order whose money is a schema of its own."""
    client.register_schema(subject, Schema(text(money), kind))
    version = client.get_latest_version(subject).version
    return Schema(text(order), kind, [SchemaReference(name, subject, version)])


def serializer(client, kind, headers):
    conf = {"schema.id.serializer": header_schema_id_serializer} if headers else {}
    if kind == "avro":
        return AvroSerializer(client, with_reference(client, "AVRO", "shop.Money", "money", MONEY_AVRO, ORDER_AVRO), conf=conf)
    if kind == "json":
        return JSONSerializer(with_reference(client, "JSON", "money.json", "money.json", MONEY_JSON, ORDER_JSON), client, conf=conf)
    order = message_types()
    write = ProtobufSerializer(order, client, conf=conf)
    return lambda value, context: write(order(id=value["id"], price=value["price"]), context)


def deserializer(client, kind):
    if kind == "avro":
        return AvroDeserializer(client)
    if kind == "json":
        return JSONDeserializer(None, schema_registry_client=client)
    read = ProtobufDeserializer(message_types(), {}, client)
    return lambda data, context: MessageToDict(
        read(data, context), preserving_proto_field_name=True, always_print_fields_with_no_presence=True
    )


def write(url, brokers, kind):
    client = SchemaRegistryClient({"url": url})
    producer = Producer({"bootstrap.servers": brokers, "enable.idempotence": True})
    failures = []
    for headers in (False, True):
        topic = f"{kind}-python{'-headers' if headers else ''}"
        serialize = serializer(client, kind, headers)
        for order in ORDERS:
            context = SerializationContext(topic, MessageField.VALUE, [])
            value = serialize(order, context)
            producer.produce(topic, value, headers=context.headers, on_delivery=lambda e, _: e and failures.append(e))
        producer.flush(30)
        expect(f"written to {topic}", [], failures)


def read(url, brokers, kind, *writers):
    for writer in writers:
        read_topic(SchemaRegistryClient({"url": url}), brokers, kind, writer)


def read_topic(client, brokers, kind, writer):
    topic = f"{kind}-{writer}"
    consumer = Consumer(
        {"bootstrap.servers": brokers, "group.id": "python-reads-" + topic, "auto.offset.reset": "earliest"}
    )
    consumer.subscribe([topic])
    deserialize = deserializer(client, kind)
    found = []
    while len(found) < len(ORDERS):
        record = consumer.poll(30)
        if record is None or record.error():
            sys.exit(f"{topic}: {record and record.error()} after {found}")
        found.append(deserialize(record.value(), SerializationContext(topic, MessageField.VALUE, record.headers())))
    consumer.close()
    expect(f"read {topic}", ORDERS, found)


if __name__ == "__main__":
    {"api": api, "write": write, "read": read}[sys.argv[1]](*sys.argv[2:])
