package dev.ritsem.tool.cli.secure;

import dev.ritsem.client.Admin;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.wire.calls.AccessDecision;
import dev.ritsem.wire.calls.AclText;
import dev.ritsem.wire.calls.RitsemCalls;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Explains what the cluster's ACLs decide. */
@Command(
    name = "why",
    description = "Check whether a user is authorized for an operation, and show the deciding ACL.")
final class AclWhyCommand extends SecuritySubcommand {
  @Option(names = "--user", paramLabel = "USER", required = true, description = "The user.")
  private String user = "";

  @Option(
      names = "--operation",
      paramLabel = "OPERATION",
      required = true,
      description = "The operation, such as read, write, describe or alter-configs.")
  private String operation = "";

  @Option(names = "--host", paramLabel = "ADDRESS", description = "The client's address.")
  private String host = "127.0.0.1";

  @ArgGroup(multiplicity = "1")
  private Resource resource = new Resource();

  static final class Resource {
    @Option(names = "--topic", paramLabel = "TOPIC", description = "Check access to this topic.")
    private @Nullable String topic;

    @Option(names = "--group", paramLabel = "GROUP", description = "Check access to this group.")
    private @Nullable String group;

    @Option(
        names = "--transactional-id",
        paramLabel = "ID",
        description = "Check access to this transactional ID.")
    private @Nullable String transactionalId;

    @Option(names = "--cluster", description = "Check access to the cluster.")
    private boolean cluster;

    ResourcePattern pattern() {
      if (cluster) {
        return literal(ResourceType.CLUSTER, AclSelection.CLUSTER);
      }
      if (topic != null) {
        return literal(ResourceType.TOPIC, topic);
      }
      return group != null
          ? literal(ResourceType.GROUP, group)
          : literal(ResourceType.TRANSACTIONAL_ID, String.valueOf(transactionalId));
    }

    private static ResourcePattern literal(ResourceType type, String name) {
      return new ResourcePattern(type, name, PatternType.LITERAL);
    }
  }

  @Override
  void run(Admin admin) {
    ResourcePattern pattern = resource.pattern();
    AclOperation wanted = AclSelection.operation(operation);
    AccessDecision decision =
        get(
            cluster()
                .operations()
                .explainAccess(RitsemCalls.AccessRequest.of(user, address(), wanted, pattern)));
    String sentence =
        "User:%s %s %s %s: %s"
            .formatted(
                user,
                decision.allowed() ? "may" : "may not",
                AclText.lower(wanted),
                AclText.resource(pattern),
                decision.rule());
    if (decision.allowed() || !output().isTable()) {
      output()
          .report(
              sentence,
              new JsonObject().with("allowed", decision.allowed()).with("rule", decision.rule()));
    }
    if (!decision.allowed()) {
      throw new ToolException(ExitCode.FAILED, sentence);
    }
  }

  private InetAddress address() {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      throw new ToolException(ExitCode.USAGE, "'%s' is not a valid address".formatted(host), e);
    }
  }
}
