package dev.ritsem.tool.plan;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One change of a cluster.
 *
 * @param round of the changes of one step, those of a lower round end before
 * @param name of the topic, user, subject, connector or link
 * @param deletes what has to be allowed for it
 * @param warning what else follows from it; null for nothing
 * @param place the document that asks for it; null if its absence does
 */
public record Change(
    Step step,
    int round,
    String name,
    List<ValueDifference> differences,
    Set<Deletion> deletes,
    @Nullable String warning,
    @Nullable FileLine place,
    Function<ClusterWriter, CompletionStage<?>> command) {
  /** In the order of the changes: what others need comes first, and deletions last. */
  static final Comparator<Change> ORDER =
      Comparator.comparing(Change::step)
          .thenComparingInt(Change::round)
          .thenComparing(Change::name);

  /** What a change does. */
  public enum Step {
    ADD_PASSWORD("add a password for user"),
    CREATE_TOPIC("create topic"),
    ADD_PARTITIONS("add partitions to topic"),
    CHANGE_REPLICAS("change the replicas of topic"),
    CHANGE_SETTINGS("change settings of topic"),
    CHANGE_COMPATIBILITY("change the compatibility of subject"),
    REGISTER_SCHEMA("register the schema of subject"),
    CHANGE_QUOTAS("change quotas of user"),
    ADD_ACLS("add ACLs for user"),
    CREATE_CONNECTOR("create connector"),
    CHANGE_CONNECTOR("change settings of connector"),
    CHANGE_CONNECTOR_STATE("change the state of connector"),
    CREATE_LINK("create link"),
    CHANGE_LINK_STATE("change the state of link"),
    REMOVE_ACLS("remove ACLs of user"),
    DELETE_TOPIC("delete topic");

    private final String text;

    Step(String text) {
      this.text = text;
    }
  }

  /** For example {@code create topic rides}. */
  public String title() {
    return step.text + " " + name;
  }

  /** The same with another warning. */
  Change withWarning(String text) {
    return new Change(step, round, name, differences, deletes, text, place, command);
  }

  /** What has to be allowed for it besides these. */
  public Set<Deletion> missing(Set<Deletion> allowed) {
    Set<Deletion> missing = new TreeSet<>(deletes);
    missing.removeAll(allowed);
    return missing;
  }
}
