package dev.ritsem.broker.registry;

import java.util.List;

/**
 * What a request changes, and what it returns.
 *
 * @param events stored together, before the response is sent
 */
record RegistryDecision<R>(List<RegistryEvent> events, R response) {
  RegistryDecision {
    events = List.copyOf(events);
  }

  static <R> RegistryDecision<R> of(R response) {
    return new RegistryDecision<>(List.of(), response);
  }
}
