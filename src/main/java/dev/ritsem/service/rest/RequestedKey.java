package dev.ritsem.service.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.ritsem.broker.http.HttpCall;
import dev.ritsem.broker.http.HttpException;
import dev.ritsem.broker.http.HttpRoute;
import dev.ritsem.wire.calls.KeySequences;
import dev.ritsem.wire.routing.KeyPartitioner;
import dev.ritsem.wire.routing.TopicLeaders;
import java.util.Base64;

/** The key that a request names, and the partition that numbers its records. */
@SuppressWarnings("ArrayRecordComponent") // never compared
record RequestedKey(String topic, int partition, byte[] bytes) {
  /** What URL decoding substitutes for invalid UTF-8, which would merge different keys. */
  private static final int REPLACEMENT_CHARACTER = 0xFFFD;

  /** Declares the query parameters that {@link #of} reads. */
  static HttpRoute.Plan withOptions(HttpRoute.Plan path) {
    return path.option("key_format", "text (the default), or binary for a key in URL-safe Base64.")
        .option(
            "partition", "The key's partition. Defaults to that of Kafka's default partitioner.");
  }

  static RequestedKey of(HttpCall call, TopicLeaders topic) {
    byte[] key = decode(call.part("key"), call.parameter("key_format").orElse("text"));
    if (key.length > KeySequences.KEY_BYTES_MAX) {
      throw HttpException.badRequest(
          "the key must not be longer than %s bytes".formatted(KeySequences.KEY_BYTES_MAX));
    }
    int byHash = KeyPartitioner.partitionOf(key, topic.partitions());
    return new RequestedKey(
        topic.name(), (int) call.number("partition", byHash, topic.partitions() - 1L), key);
  }

  private static byte[] decode(String key, String format) {
    if (format.equals("binary")) {
      try {
        return Base64.getUrlDecoder().decode(key);
      } catch (IllegalArgumentException e) {
        throw HttpException.badRequest("the key is not URL-safe Base64: " + e.getMessage());
      }
    }
    if (!format.equals("text")) {
      throw HttpException.badRequest("key_format must be text or binary, not " + format);
    }
    if (key.indexOf(REPLACEMENT_CHARACTER) >= 0) {
      throw HttpException.badRequest("the key is not UTF-8 text; use key_format=binary");
    }
    return key.getBytes(UTF_8);
  }
}
