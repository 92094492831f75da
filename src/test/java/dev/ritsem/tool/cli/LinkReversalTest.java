package dev.ritsem.tool.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.StartedNode;
import dev.ritsem.tool.cli.command.ExitCode;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Failing over to a standby, and back. */
@Tag("pre-merge")
class LinkReversalTest extends LinkedNodes {
  @Test
  void theServiceMovesThereAndBackTwiceWithoutACopy() throws Exception {
    write(source, "a");
    Uuid id = idAt(source);
    create();
    link("switch", "east");
    write(target, "b");

    assertThat(reverse(source, "west", target).err()).isEmpty();
    assertThatThrownBy(() -> write(source, "refused")).hasMessageContaining("read-only mirror");
    assertThat(link(source, "switch", "west", "--verify").exitCode()).isZero();
    write(source, "c");
    assertThat(reverse(target, "east", source).err()).isEmpty();
    assertThat(link("switch", "east", "--verify").exitCode()).isZero();
    write(target, "d");

    assertThat(read(target)).containsExactly("0=a", "1=b", "2=c", "3=d");
    assertThat(List.of(idAt(source), idAt(target))).containsOnly(id);
    assertThat(topics(source, "--list", "--deleted").out()).doesNotContain("orders");
  }

  @Test
  void recordsThatTheStandbyLackedStayUntilAResync() throws Exception {
    write(source, "a");
    create();
    Patience.awaitAsserted(() -> assertThat(read(target)).hasSize(1));
    link("promote", "east", "--yes");
    write(source, "only at the old site");
    write(target, "b");
    write(target, "c");

    reverse(source, "west", target);

    Patience.awaitAsserted(() ->
        assertThat(link(source, "resync", "west").err())
            .contains("may be their last copy", "add --yes"));
    assertThat(read(source)).containsExactly("0=a", "1=only at the old site");
    assertThat(link(source, "switch", "west").exitCode()).isEqualTo(ExitCode.FAILED);

    assertThat(link(source, "resync", "west", "--yes").out()).contains("copies orders again");
    assertThat(link(source, "switch", "west", "--verify").exitCode()).isZero();
    write(source, "d");
    assertThat(reverse(target, "east", source).err()).as("although the IDs differ now").isEmpty();

    Patience.awaitAsserted(
        () -> assertThat(read(target)).containsExactly("0=a", "1=b", "2=c", "3=d"));
    assertThat(topics(source, "--list", "--deleted").out()).contains("orders");
  }

  @Test
  void recordsThatCannotBeComparedStayEvenIfTheSourceDeletesTheTopic() throws Exception {
    create();
    link("promote", "east", "--yes");
    write(source, "only at the old site");
    write(target, "b");
    write(target, "c");
    topics(target, "--empty", "--topic", "orders");

    reverse(source, "west", target);
    Patience.awaitAsserted(
        () -> assertThat(link(source, "status").out()).contains("orders-0: stopped"));
    topics(target, "--delete", "--topic", "orders");

    assertThat(link(source, "resync", "west", "--yes").err()).contains("was deleted");
    assertThat(read(source)).containsExactly("0=only at the old site");
  }

  @Test
  void theClusterThatHasTheServiceIsNeverDemoted() throws Exception {
    create();
    assertThat(reverse(source, "west", target).err()).contains("is the newer one", "deleted again");
    link("switch", "east");
    reverse(source, "west", target);
    link(source, "switch", "west");
    link(source, "delete", "west");

    assertThat(reverse(source, "west", target).err()).contains("is the newer one");

    write(source, "still writable");
  }

  @Test
  void aTopicIdNeverReturnsToTheClusterThatPurgedIt() throws Exception {
    write(source, "a");
    Uuid id = idAt(source);
    create();
    link("switch", "east");
    topics(source, "--delete", "--purge", "--topic", "orders");

    link(source, "create", "west", "--from", target.bootstrapServers());

    Patience.awaitAsserted(() -> assertThat(read(source)).containsExactly("0=a"));
    assertThat(idAt(source)).isNotEqualTo(id);
  }

  private static ToolRun reverse(StartedNode old, String name, StartedNode active) {
    return link(old, "reverse", name, "--from", active.bootstrapServers());
  }

  private static Uuid idAt(StartedNode node) throws Exception {
    try (Admin admin = admin(node)) {
      return Objects.requireNonNull(
              admin.describeTopics(List.of("orders")).allTopicNames().get().get("orders"))
          .topicId();
    }
  }
}
