package dev.ritsem.service;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The liveness and readiness of the node that runs a service. Thread-safe; nothing blocks. */
public interface NodeProbes {
  /** The reasons why the node must be restarted; empty if it is live. */
  CompletionStage<List<String>> livenessFailures();

  /** The reasons why clients should not be sent to the node; empty if it is ready. */
  List<String> readinessFailures();
}
