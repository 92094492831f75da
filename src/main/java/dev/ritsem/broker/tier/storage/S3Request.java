package dev.ritsem.broker.tier.storage;

import java.net.URI;
import java.util.Map;

/**
 * A request to S3, which can be repeated.
 *
 * @param responseBytes the length that a successful response must have, or {@link #ANY}
 */
record S3Request(
    String method, URI uri, Map<String, String> headers, ByteSource body, int responseBytes) {
  static final int ANY = -1;

  S3Request {
    headers = Map.copyOf(headers);
  }

  static S3Request of(String method, URI uri, ByteSource body) {
    return new S3Request(method, uri, Map.of(), body, ANY);
  }

  /** A conditional write, which fails if the object exists. */
  static S3Request ifAbsent(URI uri, ByteSource body) {
    return new S3Request("PUT", uri, Map.of("if-none-match", "*"), body, ANY);
  }

  /** A range of an object, as the Range header has it. */
  static S3Request range(URI uri, String range, int length) {
    return new S3Request("GET", uri, Map.of("range", "bytes=" + range), ByteSource.EMPTY, length);
  }

  /** For messages. */
  @Override
  public String toString() {
    return method + " " + uri;
  }
}
