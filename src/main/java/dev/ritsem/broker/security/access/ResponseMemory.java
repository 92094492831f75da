package dev.ritsem.broker.security.access;

/**
 * Charges a request with the responses that brokers give in its user's name, until that request
 * ends. Thread-safe.
 */
@FunctionalInterface
public interface ResponseMemory {
  /** For work that outlasts its request, and so has memory of its own. */
  ResponseMemory NONE = (bytes, isOfChange) -> {};

  /**
   * Holds more, or throws if there is no memory for it.
   *
   * @param isOfChange whether the broker may have changed something. From then on nothing is
   *     refused, because the user must learn the outcome
   */
  void keep(long bytes, boolean isOfChange);
}
