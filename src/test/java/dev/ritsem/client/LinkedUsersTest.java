package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.admin.NewLink;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.StartedNode;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The SCRAM users of a link's source. */
@Timeout(120)
@Tag("pre-merge")
class LinkedUsersTest {
  @TempDir private Path directory;

  @Test
  void usersAreCopiedOnlyIfTheLinkMayChangeThem() throws Exception {
    try (StartedNode source = node("source");
        StartedNode target = node("target");
        Admin from = admin(source);
        Admin to = admin(target)) {
      List.of("link", "ada", "root")
          .forEach(user -> get(from.setPassword(user, user + "'s password")));
      allowLink(from, AclOperation.DESCRIBE);
      allowLink(from, AclOperation.DESCRIBE_CONFIGS);
      Properties profile = new Properties();
      profile.putAll(login(source, "link"));
      try (Writer file = Files.newBufferedWriter(directory.resolve("east.properties"))) {
        profile.store(file, null);
      }
      get(to.createLink(NewLink.fromProfile("east", "east").withAccess()));
      awaitNotice(to, "Set them here: ada, link, root.");
      assertThat(get(to.listUsers())).isEmpty();

      allowLink(from, AclOperation.ALTER);

      awaitNotice(to, "Set them here: root.");
      Patience.awaitAsserted(() -> assertThat(get(to.listUsers())).containsOnlyKeys("ada", "link"));
      try (Admin ada = Admin.create(AdminSettings.create(login(target, "ada")))) {
        assertThat(get(ada.listTopics())).isEmpty();
      }
    }
  }

  private static void awaitNotice(Admin admin, String end) {
    Patience.awaitAsserted(() ->
        assertThat(get(admin.compareLink("east")).notices())
            .singleElement()
            .asString()
            .endsWith(end));
  }

  private StartedNode node(String name) {
    return StartedNode.withLogin(
        Map.of(),
        "log.dirs=" + directory.resolve(name),
        "ritsem.link.profiles.dir=" + directory,
        "sasl.enabled.mechanisms=SCRAM-SHA-256",
        "listener.name.clients.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;",
        "super.users=User:ANONYMOUS;User:root");
  }

  private static Admin admin(StartedNode node) {
    return Admin.create(AdminSettings.create().withBootstrapServers(node.bootstrapServers()));
  }

  private static Map<String, String> login(StartedNode node, String user) {
    return Map.of(
        "bootstrap.servers",
        "localhost:" + node.port("CLIENTS"),
        "security.protocol",
        "SASL_PLAINTEXT",
        "sasl.mechanism",
        "SCRAM-SHA-256",
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%1$s's password\";"
            .formatted(user));
  }

  private static void allowLink(Admin admin, AclOperation operation) {
    get(
        admin.createAcls(
            List.of(
                new AclBinding(
                    new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                    new AccessControlEntry(
                        "User:link", "*", operation, AclPermissionType.ALLOW)))));
  }

  private static <T> T get(CompletionStage<T> result) {
    return result.toCompletableFuture().join();
  }
}
