package dev.ritsem.broker.http;

import java.util.Optional;
import java.util.stream.Stream;

/** The methods that paths serve. */
public enum HttpMethod {
  GET,
  POST,
  PUT,
  PATCH,
  DELETE;

  /** The method by which a request is served: HEAD gets what GET does, without the body. */
  static Optional<HttpMethod> of(String name) {
    String served = name.equals("HEAD") ? GET.name() : name;
    return Stream.of(values()).filter(method -> method.name().equals(served)).findFirst();
  }

  /** Whether such a request may change something. */
  boolean changes() {
    return this != GET;
  }
}
