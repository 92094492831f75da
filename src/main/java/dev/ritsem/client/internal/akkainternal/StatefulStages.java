package dev.ritsem.client.internal.akkainternal;

import akka.stream.impl.fusing.StatefulMapConcat;
import java.util.Map;
import java.util.Optional;

/** Akka's operators whose output depends on earlier elements. */
public final class StatefulStages {
  private static final String PROCESS = "Keep the state in Topology.process instead";
  private static final String AGGREGATE = "Use Topology.aggregate or aggregateWindows instead";
  private static final String FILTER = "Use filter instead, or reset the offsets of the group";

  /** By the names of their classes, because some exist only in newer versions of Akka. */
  private static final Map<String, Found> KNOWN =
      Map.of(
          "akka.stream.impl.Throttle",
          new Found(
              "throttle",
              "Limit the calls of a service with the parallelism of mapAsync, or with a rate limiter outside the graph"),
          "akka.stream.impl.fusing.StatefulMap",
          new Found("statefulMap or zipWithIndex", PROCESS),
          "akka.stream.impl.fusing.Sliding",
          new Found("sliding", PROCESS),
          "akka.stream.impl.fusing.Scan",
          new Found("scan", AGGREGATE),
          "akka.stream.impl.fusing.ScanAsync",
          new Found("scanAsync", AGGREGATE),
          "akka.stream.impl.fusing.Fold",
          new Found("fold", AGGREGATE),
          "akka.stream.impl.fusing.FoldAsync",
          new Found("foldAsync", AGGREGATE),
          "akka.stream.impl.fusing.Reduce",
          new Found("reduce", AGGREGATE),
          "akka.stream.impl.fusing.Take",
          new Found("take", FILTER),
          "akka.stream.impl.fusing.Drop",
          new Found("drop", FILTER));

  private StatefulStages() {}

  /** An operator, and what to use in its place. */
  public record Found(String operator, String alternative) {}

  public static Optional<Found> find(Object stage) {
    // Akka's mapConcat is the same stage, with one function for all materializations.
    if (stage instanceof StatefulMapConcat<?, ?> concat
        && !concat.f().apply().equals(concat.f().apply())) {
      return Optional.of(new Found("statefulMapConcat or zipWithIndex", PROCESS));
    }
    return Optional.ofNullable(KNOWN.get(stage.getClass().getName()));
  }
}
