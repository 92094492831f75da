package dev.ritsem.broker.registry;

import dev.ritsem.wire.registryclient.RegistryReply;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * What the registry does for one method of one path.
 *
 * @param path such as {@code /subjects/{subject}/versions}
 * @param about what the client gets or does
 * @param changes whether it may change the registry
 * @param options the parameters of the query, and what each does
 * @param answer runs on a worker, and may be abandoned and run again until it asks for a change
 */
public record RegistryOperation(
    String method,
    String path,
    String about,
    boolean changes,
    Map<String, String> options,
    Function<RegistrySession, CompletionStage<RegistryReply>> answer) {

  /** Names the operation in a {@link RegistryCall}. */
  public String name() {
    return method + " " + path;
  }

  /** Whether requests have a body. */
  public boolean takesBody() {
    return method.equals("PUT") || method.equals("POST");
  }

  /** Whether a request may be repeated when its response was lost. */
  boolean isRepeatable() {
    return !method.equals("DELETE");
  }

  static RegistryOperation read(
      String path, String about, Function<RegistrySession, RegistryReply> answer) {
    return read("GET", path, about, answer);
  }

  /** Changes nothing; with POST it only has a body. */
  static RegistryOperation read(
      String method, String path, String about, Function<RegistrySession, RegistryReply> answer) {
    return new RegistryOperation(
        method,
        path,
        about,
        false,
        Map.of(),
        session -> CompletableFuture.completedFuture(answer.apply(session)));
  }

  static RegistryOperation change(
      String method,
      String path,
      String about,
      Function<RegistrySession, CompletionStage<RegistryReply>> answer) {
    return new RegistryOperation(method, path, about, true, Map.of(), answer);
  }

  /** Knows a parameter of the query. */
  RegistryOperation option(String name, String does) {
    Map<String, String> more = new TreeMap<>(options);
    more.put(name, does);
    return new RegistryOperation(method, path, about, changes, more, answer);
  }
}
