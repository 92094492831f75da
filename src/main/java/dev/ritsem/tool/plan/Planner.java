package dev.ritsem.tool.plan;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares files with a cluster. The result depends on nothing else, and its order is fixed.
 *
 * <p>Rules: what the files do not name stays, unless its deletion is allowed. A value of the files
 * that deletes something needs the same permission. After the changes, the same comparison finds
 * none.
 */
public final class Planner {
  private final PlanOptions options;
  private final List<Change> changes = new ArrayList<>();
  private final List<Change> refused = new ArrayList<>();
  private final List<Change> extras = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final List<String> notices = new ArrayList<>();

  /** What becomes of a change. */
  enum Verdict {
    MADE,
    REFUSED,
    EXTRA
  }

  private Planner(PlanOptions options) {
    this.options = options;
  }

  /** Finds the changes after which the cluster is as the files say. */
  public static Plan compare(WantedCluster wanted, PresentCluster present, PlanOptions options) {
    Planner planner = new Planner(options);
    planner.notices.addAll(wanted.notices());
    new TopicComparison(planner, present).compare(wanted.topics());
    new SchemaComparison(planner, present).compare(wanted.schemas());
    new ConnectorComparison(planner, present).compare(wanted.connectors());
    new LinksComparison(planner, present).compare(wanted.links().values());
    new UserComparison(planner, present).compare(wanted.users().values());
    List.of(planner.changes, planner.refused, planner.extras)
        .forEach(list -> list.sort(Change.ORDER));
    return new Plan(
        planner.changes, planner.refused, planner.extras, planner.problems, planner.notices);
  }

  PlanOptions options() {
    return options;
  }

  /** Checks a change by what it deletes. */
  Verdict verdict(Set<Deletion> deletes) {
    Set<Deletion> missing = new TreeSet<>(deletes);
    missing.removeAll(options.allowed());
    if (missing.isEmpty()) {
      return Verdict.MADE;
    }
    return missing.stream().allMatch(Deletion::isInFiles) ? Verdict.REFUSED : Verdict.EXTRA;
  }

  void add(Change change) {
    switch (verdict(change.deletes())) {
      case MADE -> changes.add(change);
      case REFUSED -> refused.add(change);
      case EXTRA -> extras.add(change);
    }
  }

  /** Something that the files ask for and no change can reach. */
  void problem(FileLine place, String text) {
    problems.add(place + ": " + text);
  }

  void notice(String text) {
    notices.add(text);
  }

  static Set<Deletion> union(Set<Deletion> some, Set<Deletion> more) {
    Set<Deletion> all = EnumSet.noneOf(Deletion.class);
    all.addAll(some);
    all.addAll(more);
    return all;
  }
}
