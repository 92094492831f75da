package dev.ritsem.base.config;

import java.util.List;

/**
 * Names that decide the identity of a node or protect data. An unknown name of this kind stops the
 * start: it is probably misspelt.
 */
final class CriticalNames {
  private static final List<String> PREFIXES =
      List.of(
          "advertised.",
          "allow.everyone",
          "authorizer.",
          "broker.id",
          "controller.",
          "cordoned.",
          "default.replication.",
          "delete.topic.",
          "inter.broker.",
          "listener",
          "log.cleaner.enable",
          "log.cleanup.",
          "log.dir",
          "log.flush.",
          "log.retention.",
          "metadata.log.dir",
          "min.insync.",
          "node.",
          "offsets.retention.",
          "offsets.topic.",
          "principal.",
          "process.",
          "producer.id.",
          "ritsem.",
          "sasl.",
          "security.",
          "ssl.",
          "super.users",
          "transaction",
          "unclean.");

  private CriticalNames() {}

  static boolean contains(String name) {
    return PREFIXES.stream().anyMatch(name::startsWith);
  }
}
