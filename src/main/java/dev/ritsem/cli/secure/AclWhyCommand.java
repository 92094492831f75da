package dev.ritsem.cli.secure;

import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.ToolException;
import dev.ritsem.client.Admin;
import dev.ritsem.security.access.AccessDecision;
import dev.ritsem.security.access.AccessQuestion;
import dev.ritsem.security.access.AclAuthorizer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Explains what the cluster's ACLs decide. */
@Command(name = "why", description = "Say whether a user may do something, and which ACL decides.")
final class AclWhyCommand extends SecuritySubcommand {
  @Option(names = "--user", paramLabel = "USER", required = true, description = "The user.")
  private String user = "";

  @Option(
      names = "--operation",
      paramLabel = "OPERATION",
      required = true,
      description = "What the user does: read, write, describe, alter-configs, ...")
  private String operation = "";

  @Option(names = "--host", paramLabel = "ADDRESS", description = "The client's address.")
  private String host = "127.0.0.1";

  @ArgGroup(multiplicity = "1")
  private Resource resource = new Resource();

  static final class Resource {
    @Option(names = "--topic", paramLabel = "TOPIC", description = "On a topic.")
    private @Nullable String topic;

    @Option(names = "--group", paramLabel = "GROUP", description = "On a group.")
    private @Nullable String group;

    @Option(names = "--transactional-id", paramLabel = "ID", description = "On a transactional id.")
    private @Nullable String transactionalId;

    @Option(names = "--cluster", description = "On the cluster.")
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
    AccessDecision decision = decision(admin, pattern, wanted);
    String sentence =
        "User:%s %s %s %s: %s"
            .formatted(
                user,
                decision.allowed() ? "may" : "may not",
                AclSelection.lower(wanted),
                AclSelection.resource(pattern),
                decision.rule());
    if (!decision.allowed()) {
      throw new ToolException(ExitCode.FAILED, sentence);
    }
    out().println(sentence);
  }

  private AccessDecision decision(Admin admin, ResourcePattern pattern, AclOperation wanted) {
    Config broker = broker(admin);
    KafkaPrincipal principal = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
    if (setting(broker, "authorizer.class.name").isEmpty()) {
      return new AccessDecision(true, "access control is off (authorizer.class.name)");
    }
    if (Arrays.asList(setting(broker, "super.users").split("\\s*;\\s*", -1))
        .contains(principal.toString())) {
      return new AccessDecision(true, "it is among super.users");
    }
    return AclAuthorizer.explain(
        get(admin.describeAcls(applyingTo(pattern))),
        new AccessQuestion(principal, address(), wanted, pattern.resourceType(), pattern.name()),
        setting(broker, "allow.everyone.if.no.acl.found").equals("true"));
  }

  private InetAddress address() {
    try {
      return InetAddress.getByName(host);
    } catch (UnknownHostException e) {
      throw new ToolException(ExitCode.USAGE, "'%s' is no address".formatted(host), e);
    }
  }

  private Config broker(Admin admin) {
    String id = get(admin.describeCluster()).brokers().iterator().next().idString();
    ConfigResource resource = new ConfigResource(ConfigResource.Type.BROKER, id);
    return get(admin.describeConfig(resource));
  }

  private static String setting(Config config, String name) {
    return Optional.ofNullable(config.get(name)).map(ConfigEntry::value).orElse("");
  }

  private static AclBindingFilter applyingTo(ResourcePattern pattern) {
    return new AclBindingFilter(
        new ResourcePatternFilter(pattern.resourceType(), pattern.name(), PatternType.MATCH),
        AccessControlEntryFilter.ANY);
  }
}
