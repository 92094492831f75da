package dev.ritsem.broker.registry;

import java.util.List;

/**
 * What a request changes, and what it returns.
 *
 * @param events stored together, before the response is sent
 */
record Decision<R>(List<RegistryEvent> events, R response) {
  Decision {
    events = List.copyOf(events);
  }

  static <R> Decision<R> of(R response) {
    return new Decision<>(List.of(), response);
  }
}
