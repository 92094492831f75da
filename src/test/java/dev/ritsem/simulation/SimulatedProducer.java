package dev.ritsem.simulation;

/** A client that writes to one partition until it is stopped, and then until all is stored. */
interface SimulatedProducer {
  void start();

  /** Sends no new records; those in flight continue. */
  void stop();

  /** Whether it was stopped and everything is in the log. */
  boolean isDone();

  /** The number of batches that were acknowledged. */
  int acknowledged();

  /** Its state, for people. */
  String describe();
}
