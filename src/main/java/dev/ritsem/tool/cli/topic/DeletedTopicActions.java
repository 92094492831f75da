package dev.ritsem.tool.cli.topic;

import dev.ritsem.client.admin.DeletedTopicListing;
import dev.ritsem.client.admin.UndeletedTopic;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.Launcher;
import dev.ritsem.tool.cli.connection.ClusterSession;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import dev.ritsem.tool.cli.output.Plural;
import dev.ritsem.tool.cli.output.TextTable;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/** The actions of {@code ritsem topics} on the topics that can be undeleted. */
final class DeletedTopicActions {
  private final ClusterSession session;
  private final OutputOption output;
  private final PrintWriter out;

  DeletedTopicActions(ClusterSession session, OutputOption output, PrintWriter out) {
    this.session = session;
    this.output = output;
    this.out = out;
  }

  void list(List<DeletedTopicListing> topics) {
    if (!output.isTable()) {
      output.print(topics.stream().map(DeletedTopicActions::json).toList());
    } else if (topics.isEmpty()) {
      session.notice("There are no deleted topics.");
    } else {
      TextTable table =
          new TextTable(List.of("TOPIC", "TOPIC-ID", "PARTITIONS", "DELETED-AT", "PURGE-AT"));
      for (DeletedTopicListing topic : topics) {
        String lost =
            topic.lostPartitions() == 0
                ? ""
                : " (%s without a copy)".formatted(topic.lostPartitions());
        table.add(
            List.of(
                topic.name(),
                topic.topicId(),
                topic.partitions() + lost,
                time(topic.deletedAt()),
                time(topic.purgeAt())));
      }
      table.print(out);
    }
  }

  private static JsonObject json(DeletedTopicListing topic) {
    return identity(topic)
        .with("partitions", topic.partitions())
        .with("lostPartitions", topic.lostPartitions())
        .with("deletedAt", time(topic.deletedAt()))
        .with("purgeAt", time(topic.purgeAt()));
  }

  private static JsonObject identity(DeletedTopicListing topic) {
    return new JsonObject().with("topic", topic.name()).with("topicId", topic.topicId());
  }

  private static String time(Instant instant) {
    return instant.truncatedTo(ChronoUnit.SECONDS).toString();
  }

  /**
   * Tells how to undo a deletion, if the cluster has kept the topics. The command's own expression
   * would also select topics that were deleted earlier.
   */
  void explainUndo(Set<String> names) {
    List<DeletedTopicListing> kept =
        session.deletedTopics().stream().filter(topic -> names.contains(topic.name())).toList();
    Map<String, DeletedTopicListing> newest = new TreeMap<>();
    kept.forEach(topic -> newest.put(topic.name(), topic));
    newest.values().stream()
        .map(DeletedTopicListing::purgeAt)
        .min(Comparator.naturalOrder())
        .ifPresent(until ->
            session.notice(
                "To undo this before %s, run: %s"
                    .formatted(
                        time(until), undoCommand(newest.values(), kept.size() > newest.size()))));
  }

  private String undoCommand(Collection<DeletedTopicListing> topics, boolean hasNamesakes) {
    if (topics.size() == 1) {
      DeletedTopicListing only = topics.iterator().next();
      return hasNamesakes
          ? session.commandLine("topics", "--undelete", "--topic-id", only.topicId().toString())
          : session.commandLine("topics", "--undelete", "--topic", only.name());
    }
    String selection =
        topics.stream()
            .map(topic -> topic.name().replace(".", "[.]"))
            .collect(Collectors.joining("|"));
    return session.commandLine("topics", "--undelete", "--topic", selection);
  }

  /** One topic that cannot return does not keep the others away. Returns the exit code. */
  int undelete(List<DeletedTopicListing> topics) {
    Map<String, List<DeletedTopicListing>> byName =
        topics.stream()
            .collect(
                Collectors.groupingBy(
                    DeletedTopicListing::name, TreeMap::new, Collectors.toList()));
    int exitCode = ExitCode.OK;
    for (List<DeletedTopicListing> ofName : byName.values()) {
      String refusal = ofName.size() == 1 ? undelete(ofName.getFirst()) : ambiguity(ofName);
      if (refusal != null) {
        session.notice("Cannot undelete %s: %s".formatted(ofName.getFirst().name(), refusal));
        exitCode = ExitCode.FAILED;
      }
    }
    return exitCode;
  }

  private static String ambiguity(List<DeletedTopicListing> ofName) {
    return "%s deleted topics have this name. Choose one with --topic-id; '%s' shows them, the oldest first."
        .formatted(
            ofName.size(),
            Launcher.commandLine(
                "topics", "--list", "--deleted", "--topic", ofName.getFirst().name()));
  }

  /** Returns why the cluster has refused; null if it has not. */
  private @Nullable String undelete(DeletedTopicListing topic) {
    UndeletedTopic done;
    try {
      done = session.request(admin -> admin.undeleteTopic(topic.topicId()));
    } catch (TopicExistsException
        | UnknownTopicIdException
        | AuthorizationException
        | PolicyViolationException e) {
      return String.valueOf(e.getMessage());
    }
    output.report(
        "Undeleted topic %s.".formatted(topic.name()),
        identity(topic)
            .with("result", "undeleted")
            .with("abortsTransactions", done.abortsTransactions())
            .with("lostPartitions", topic.lostPartitions()));
    if (done.abortsTransactions()) {
      session.notice(
          "If you use transactions: one that was open when %s was deleted may be aborted in this topic, even if it was committed. The leaders log each such transaction."
              .formatted(topic.name()));
    }
    if (topic.lostPartitions() > 0) {
      session.notice(
          "No node has a complete copy of %s of %s; see '%s'."
              .formatted(
                  Plural.of(topic.lostPartitions(), "partition"),
                  topic.name(),
                  Launcher.commandLine("health")));
    }
    return null;
  }

  void purge(List<DeletedTopicListing> topics) {
    for (DeletedTopicListing topic : topics) {
      purgeIfKept(topic.topicId());
      output.report(
          "Purged topic %s (%s).".formatted(topic.name(), topic.topicId()),
          identity(topic).with("result", "purged"));
    }
  }

  /** By its id, so that earlier deleted topics of the same name stay. */
  void deleteAndPurge(String name) {
    Uuid id = session.request(admin -> admin.describeTopic(name)).topicId();
    session.request(admin -> admin.deleteTopic(id));
    purgeIfKept(id);
    output.report(
        "Deleted and purged topic %s.".formatted(name),
        new JsonObject().with("topic", name).with("topicId", id).with("result", "purged"));
    if (isDeleted(name)) {
      session.notice(
          "Earlier deleted topics of this name remain. To purge them too, run: "
              + session.commandLine("topics", "--purge", "--topic", name));
    }
  }

  boolean isDeleted(String name) {
    return session.deletedTopics().stream().anyMatch(topic -> topic.name().equals(name));
  }

  private void purgeIfKept(Uuid id) {
    try {
      session.request(admin -> admin.purgeTopic(id));
    } catch (UnknownTopicIdException | UnsupportedVersionException e) {
      // It is purged already, or the cluster keeps no deleted topics.
      return;
    }
  }
}
