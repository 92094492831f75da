package dev.ritsem.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.client.admin.LinkDescription;
import dev.ritsem.client.admin.NewLink;
import dev.ritsem.testing.Patience;
import dev.ritsem.testkit.StartedNode;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Properties;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A link to a source that requires TLS and SASL. */
@Timeout(120)
@Tag("pre-merge")
class SecuredLinkTest {
  @Test
  void aCorrectedProfileIsReadAgainAndNoReportHasItsPassword(@TempDir Path directory)
      throws Exception {
    try (SecuredNode source = new SecuredNode(directory);
        Admin from =
            Admin.create(AdminSettings.create(source.properties("PLAIN", SecuredNode.PASSWORD)));
        StartedNode target =
            StartedNode.with(
                "log.dirs=" + directory.resolve("target"),
                "ritsem.link.profiles.dir=" + directory,
                "ritsem.link.sync.interval.ms=100");
        Admin to =
            Admin.create(AdminSettings.create().withBootstrapServers(target.bootstrapServers()))) {
      from.createTopic(new NewTopic("orders", 1, (short) 1)).toCompletableFuture().join();
      writeProfile(directory, source.properties("PLAIN", "an old password"));
      to.createLink(NewLink.fromProfile("east", "east")).toCompletableFuture().join();
      Patience.awaitAsserted(() ->
          assertThat(describe(to).problems())
              .singleElement()
              .asString()
              .containsIgnoringCase("authentication")
              .doesNotContain("an old password"));

      writeProfile(directory, source.properties("PLAIN", SecuredNode.PASSWORD));

      Patience.awaitAsserted(() ->
          assertThat(describe(to).partitions())
              .singleElement()
              .matches(one -> one.lagRecords().equals(OptionalLong.of(0))));
    }
  }

  private static LinkDescription describe(Admin admin) {
    return admin.describeLinks().toCompletableFuture().join().getFirst();
  }

  private static void writeProfile(Path directory, Map<String, String> values) throws IOException {
    Properties profile = new Properties();
    profile.putAll(values);
    try (Writer file = Files.newBufferedWriter(directory.resolve("east.properties"))) {
      profile.store(file, null);
    }
  }
}
