package dev.ritsem.client.persistence;

import static dev.ritsem.client.persistence.Diary.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.persistence.query.Offset;
import akka.stream.javadsl.Sink;
import dev.ritsem.testkit.RitsemCluster;
import dev.ritsem.testkit.RitsemTest;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The plugins with only the ACLs that the guide lists. */
@Tag("nightly")
@RitsemTest(
    settings = {
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "allow.everyone.if.no.acl.found=true"
    })
class JournalAclsTest {
  private static final ResourcePattern TOPICS =
      new ResourcePattern(ResourceType.TOPIC, "akka-journal", PatternType.PREFIXED);

  @Test
  void theDocumentedAclsSufficeAndRevocationsApply(RitsemCluster cluster) {
    // A resource with any ACL is no longer open to everyone.
    get(
        cluster
            .admin()
            .createAcls(
                List.of(
                    allow(
                        new ResourcePattern(
                            ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                        AclOperation.ALTER),
                    allow(
                        new ResourcePattern(ResourceType.GROUP, "*", PatternType.LITERAL),
                        AclOperation.ALTER_CONFIGS))));
    get(
        cluster
            .admin()
            .createAcls(
                Stream.of(
                        AclOperation.CREATE,
                        AclOperation.DESCRIBE_CONFIGS,
                        AclOperation.READ,
                        AclOperation.WRITE)
                    .map(operation -> allow(TOPICS, operation))
                    .toList()));
    ActorTestKit kit =
        ActorTestKit.create(Diary.config(cluster, "ritsem.persistence.partitions = 1"));
    try {
      Diary.Instance instance = Diary.recover(kit, "Cart|1");
      instance.write("a");
      instance.run(diary -> diary.saveSnapshot("up to a"));
      instance.write("b");
      assertThat(
              get(
                  RitsemReadJournal.get(kit.system())
                      .currentEventsBySlices("Cart", 0, 1023, Offset.noOffset())
                      .runWith(Sink.seq(), kit.system())))
          .hasSize(2);

      get(cluster.admin().deleteAcls(List.of(allow(TOPICS, AclOperation.WRITE).toFilter())));
      assertThatThrownBy(() -> instance.write("c"))
          .hasCauseInstanceOf(TopicAuthorizationException.class);
      assertThat(Diary.recover(kit, "Cart|1").recovered()).containsExactly("up to a", "b");

      get(cluster.admin().deleteAcls(List.of(allow(TOPICS, AclOperation.READ).toFilter())));
      assertThatThrownBy(() -> Diary.recover(kit, "Cart|1"))
          .hasCauseInstanceOf(TopicAuthorizationException.class);
    } finally {
      kit.shutdownTestKit();
    }
  }

  private static AclBinding allow(ResourcePattern resource, AclOperation operation) {
    return new AclBinding(
        resource, new AccessControlEntry("User:*", "*", operation, AclPermissionType.ALLOW));
  }
}
