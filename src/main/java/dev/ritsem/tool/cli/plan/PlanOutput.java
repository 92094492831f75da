package dev.ritsem.tool.cli.plan;

import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.SafeWriter;
import dev.ritsem.tool.plan.Change;
import dev.ritsem.tool.plan.Deletion;
import dev.ritsem.tool.plan.Plan;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A plan as text or JSON. */
final class PlanOutput {

  /** The text shows so many things that the files do not name; JSON has all. */
  private static final int EXTRAS_MAX = 10;

  private final Plan plan;
  private final Set<Deletion> allowed;

  /**
   * @param allowed what the plan may delete
   */
  PlanOutput(Plan plan, Set<Deletion> allowed) {
    this.plan = plan;
    this.allowed = allowed;
  }

  void print(PrintWriter out) {
    plan.changes().forEach(change -> print(out, change, ""));
    byMissing(plan.refused())
        .forEach((missing, changes) -> {
          out.printf("Skipped without --delete %s:%n", missing);
          changes.forEach(change -> print(out, change, "  "));
        });
    byMissing(plan.extras())
        .forEach((missing, changes) -> {
          out.printf("Not in the files, but kept (remove with --delete %s):%n", missing);
          List<String> lines =
              changes.stream()
                  .flatMap(change ->
                      change.differences().isEmpty()
                          ? Stream.of(change.name())
                          : change.differences().stream()
                              .map(one -> change.name() + " " + one.name() + " " + one.from()))
                  .toList();
          lines.stream()
              .limit(EXTRAS_MAX)
              .forEach(line -> out.println("  " + SafeWriter.oneLine(line)));
          if (lines.size() > EXTRAS_MAX) {
            out.printf("  and %s more%n", lines.size() - EXTRAS_MAX);
          }
        });
    plan.notices().forEach(notice -> out.println(SafeWriter.oneLine(notice)));
    plan.problems().forEach(problem -> out.println("Problem: " + SafeWriter.oneLine(problem)));
  }

  private Map<String, List<Change>> byMissing(List<Change> changes) {
    return changes.stream()
        .collect(Collectors.groupingBy(this::missing, TreeMap::new, Collectors.toList()));
  }

  private String missing(Change change) {
    return change.missing(allowed).stream()
        .map(Deletion::toString)
        .collect(Collectors.joining(","));
  }

  private static void print(PrintWriter out, Change change, String indent) {
    out.println(
        indent
            + SafeWriter.oneLine(change.title())
            + (change.place() == null ? "" : "  (" + change.place() + ")"));
    change
        .differences()
        .forEach(one -> out.println(indent + "    " + SafeWriter.oneLine(one.toString())));
    if (change.warning() != null) {
      out.println(indent + "    Attention: " + SafeWriter.oneLine(change.warning()));
    }
  }

  /** For example {@code 3 changes}. */
  static String changes(int count) {
    return count == 1 ? "1 change" : count + " changes";
  }

  JsonObject json() {
    return new JsonObject()
        .with("changes", plan.changes().stream().map(this::json).toList())
        .with("refused", plan.refused().stream().map(this::json).toList())
        .with("extras", plan.extras().stream().map(this::json).toList())
        .with("problems", plan.problems())
        .with("notices", plan.notices());
  }

  private JsonObject json(Change change) {
    return new JsonObject()
        .with("step", change.step())
        .with("name", change.name())
        .with("file", change.place() == null ? null : change.place().file())
        .with("line", change.place() == null ? null : change.place().line())
        .with(
            "differences",
            change.differences().stream()
                .map(one ->
                    new JsonObject()
                        .with("name", one.name())
                        .with("from", one.from())
                        .with("to", one.to()))
                .toList())
        .with("warning", change.warning())
        .with("needs", change.missing(allowed));
  }
}
