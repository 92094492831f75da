package dev.ritsem.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every command of docs/guides/operate/declarative-configuration.md does its work, in the order of
 * the document, with a node and with one of Apache Kafka. Kafka's tools verify the result.
 */
@Tag("nightly")
@Timeout(600)
class PlanGuideIT {
  /** A file of the page, or a block of commands. */
  private static final Pattern BLOCK =
      Pattern.compile("(?s)(?:`([^`\n]+\\.yaml)`:\n\n)?```(yaml|sh)\n(.*?)```");

  private static final Pattern EXIT_CODE = Pattern.compile("# exit code (\\d)");

  /** Only Ritsem keeps the owners of topics. */
  private static final String OWNERS = "\n## Delete topics";

  @RegisterExtension final RealNodes nodes = new RealNodes();
  @TempDir Path directory;

  @Test
  void everyCommandDoesItsWork() throws IOException {
    String guide = GuideShell.page("operate/declarative-configuration");
    assertThat(guide).contains(OWNERS);
    NodeOptions options =
        NodeOptions.defaults()
            .with(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .with("super.users", "User:ANONYMOUS");
    for (RealNode node : nodes.preparePair(directory, options)) {
      boolean kafka = node.dataDirectory().startsWith(directory.resolve("kafka"));
      node.start();
      tool(node.bootstrap(), "TopicCommand", "--create", "--topic", "orders");
      follow(kafka ? guide.substring(0, guide.indexOf(OWNERS)) : guide, node);
      verifyWithKafkaTools(
          node.bootstrap(), kafka ? Set.of("orders", "rides") : Set.of("orders", "rides", "seats"));
      node.stop();
    }
  }

  private static void follow(String guide, RealNode node) throws IOException {
    Path here = Files.createDirectories(node.dataDirectory().resolveSibling("work"));
    Matcher block = BLOCK.matcher(guide);
    int commands = 0;
    while (block.find()) {
      if (block.group(2).equals("yaml")) {
        Path file = here.resolve(block.group(1));
        Files.createDirectories(file.getParent());
        Files.writeString(file, block.group(3));
        continue;
      }
      for (String command : block.group(3).lines().toList()) {
        Matcher expected = EXIT_CODE.matcher(command);
        Verdict verdict =
            GuideShell.run(
                here,
                "export RITSEM_BOOTSTRAP_SERVERS=%s; %s".formatted(node.bootstrap(), command));
        assertThat(verdict.exitCode())
            .as("%s", verdict)
            .isEqualTo(expected.find() ? Integer.parseInt(expected.group(1)) : 0);
        commands++;
      }
    }
    assertThat(commands).isGreaterThanOrEqualTo(8);
  }

  private static void verifyWithKafkaTools(String servers, Set<String> topics) {
    assertThat(tool(servers, "TopicCommand", "--list").out().lines())
        .filteredOn(name -> !name.startsWith("_"))
        .containsExactlyInAnyOrderElementsOf(topics);
    assertThat(tool(servers, "TopicCommand", "--describe", "--topic", "rides").out())
        .contains("PartitionCount: 6", "retention.ms=86400000", "cleanup.policy=delete");
    assertThat(tool(servers, "AclCommand", "--list", "--principal", "User:billing").out())
        .contains(
            "resourceType=TOPIC, name=rides, patternType=LITERAL",
            "operation=DESCRIBE, permissionType=ALLOW",
            "operation=READ, permissionType=ALLOW",
            "resourceType=GROUP, name=billing, patternType=PREFIXED");
    assertThat(tool(servers, "ConfigCommand", "--describe", "--entity-type", "users").out())
        .contains("'billing' are consumer_byte_rate=2.0E7", "SCRAM-SHA-512=iterations=8192");
  }

  private static Verdict tool(String servers, String name, String... arguments) {
    String[] all = new String[arguments.length + 2];
    all[0] = "--bootstrap-server";
    all[1] = servers;
    System.arraycopy(arguments, 0, all, 2, arguments.length);
    return ExternalProgram.of("kafka-tools-4.4.0")
        .run("org.apache.kafka.tools." + name, all)
        .mustSucceed();
  }
}
