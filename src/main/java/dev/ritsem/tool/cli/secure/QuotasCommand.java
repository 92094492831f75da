package dev.ritsem.tool.cli.secure;

import dev.ritsem.client.Admin;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** How much clients may do. */
@Command(
    name = "quotas",
    description = "Manage client quotas.",
    subcommands = {
      QuotasCommand.SetQuotas.class,
      QuotasCommand.ListQuotas.class,
      QuotasCommand.Remove.class
    },
    footer = {
      "",
      "Quotas apply per node. Clients that exceed a quota are throttled, not rejected.",
      "",
      "Examples:",
      "  ritsem quotas set --user billing --produce 10M --fetch 20M",
      "  ritsem quotas set --user-defaults --request-percent 50",
      "  ritsem quotas list",
      "  ritsem quotas remove --user billing"
    })
public final class QuotasCommand extends RitsemCommand {
  private static final Pattern AMOUNT = Pattern.compile("(\\d+(?:\\.\\d+)?)([kMG]?)");
  private static final Map<String, Double> FACTORS = Map.of("", 1.0, "k", 1e3, "M", 1e6, "G", 1e9);

  /** A subcommand for the clients that its options name. */
  abstract static class OfClients extends SecuritySubcommand {
    @Option(names = "--user", paramLabel = "USER", description = "Select this user.")
    private @Nullable String user;

    @Option(names = "--user-defaults", description = "Select the default quotas for users.")
    private boolean userDefaults;

    @Option(names = "--client-id", paramLabel = "ID", description = "Select this client ID.")
    private @Nullable String clientId;

    @Option(names = "--client-defaults", description = "Select the default quotas for client IDs.")
    private boolean clientDefaults;

    @Option(names = "--ip", paramLabel = "ADDRESS", description = "Select this IP address.")
    private @Nullable String address;

    @Option(names = "--ip-defaults", description = "Select the default quotas for IP addresses.")
    private boolean addressDefaults;

    final ClientQuotaEntity entity() {
      Map<String, String> names = new HashMap<>();
      add(names, ClientQuotaEntity.USER, user, userDefaults);
      add(names, ClientQuotaEntity.CLIENT_ID, clientId, clientDefaults);
      add(names, ClientQuotaEntity.IP, address, addressDefaults);
      if (names.isEmpty()) {
        throw new ToolException(
            ExitCode.USAGE, "specify --user, --client-id or --ip, or one of their defaults");
      }
      return new ClientQuotaEntity(names);
    }

    // Kafka writes the defaults as an entity without a name.
    private static void add(
        Map<String, String> names, String type, @Nullable String name, boolean defaults) {
      if (name != null || defaults) {
        names.put(type, name);
      }
    }
  }

  @Command(name = "set", description = "Set the specified quotas, leaving other quotas unchanged.")
  static final class SetQuotas extends OfClients {
    @Option(
        names = "--produce",
        paramLabel = "BYTES",
        description = "Produce limit in bytes per second, such as 500k or 10M.")
    private @Nullable String produce;

    @Option(
        names = "--fetch",
        paramLabel = "BYTES",
        description = "Fetch limit in bytes per second.")
    private @Nullable String fetch;

    @Option(
        names = "--request-percent",
        paramLabel = "PERCENT",
        description = "Limit on request processing time, as a percentage of one CPU.")
    private @Nullable String requests;

    @Option(
        names = "--mutations",
        paramLabel = "N",
        description = "Limit on partitions created or deleted per second.")
    private @Nullable String mutations;

    @Option(
        names = "--connections",
        paramLabel = "N",
        description = "Limit on new connections per second. Applies only to IP addresses.")
    private @Nullable String connections;

    @Override
    void run(Admin admin) {
      Map<String, String> given = new LinkedHashMap<>();
      given.put("producer_byte_rate", produce);
      given.put("consumer_byte_rate", fetch);
      given.put("request_percentage", requests);
      given.put("controller_mutation_rate", mutations);
      given.put("connection_creation_rate", connections);
      List<ClientQuotaAlteration.Op> changes = new ArrayList<>();
      given.forEach((key, text) -> {
        if (text != null) {
          changes.add(new ClientQuotaAlteration.Op(key, amount(text)));
        }
      });
      if (changes.isEmpty()) {
        throw new ToolException(ExitCode.USAGE, "specify a quota, such as --produce 10M");
      }
      alter(this, admin, entity(), changes);
      output()
          .report(
              "Set the quotas of %s.".formatted(text(entity())),
              new JsonObject().with("clients", text(entity())).with("result", "altered"));
    }
  }

  @Command(name = "remove", description = "Remove all quotas of the selected clients.")
  static final class Remove extends OfClients {
    @Override
    void run(Admin admin) {
      Map<String, Double> quotas = quotas(this, admin).get(entity());
      if (quotas == null) {
        throw new ToolException(ExitCode.FAILED, text(entity()) + " has no quotas");
      }
      alter(
          this,
          admin,
          entity(),
          quotas.keySet().stream().map(key -> new ClientQuotaAlteration.Op(key, null)).toList());
      output()
          .report(
              "Removed the quotas of %s.".formatted(text(entity())),
              new JsonObject().with("clients", text(entity())).with("result", "removed"));
    }
  }

  @Command(name = "list", description = "List all quotas.")
  static final class ListQuotas extends SecuritySubcommand {
    @Override
    void run(Admin admin) {
      Map<String, List<?>> lines = new TreeMap<>();
      quotas(this, admin)
          .forEach((entity, quotas) ->
              quotas.forEach((key, value) ->
                  lines.put(text(entity) + key, List.of(text(entity), key, Math.round(value)))));
      print(
          "There are no quotas.",
          List.of("clients", "quota", "value"),
          List.copyOf(lines.values()));
    }
  }

  private static Map<ClientQuotaEntity, Map<String, Double>> quotas(
      SecuritySubcommand command, Admin admin) {
    return command.get(admin.describeClientQuotas(ClientQuotaFilter.all()));
  }

  private static void alter(
      SecuritySubcommand command,
      Admin admin,
      ClientQuotaEntity entity,
      List<ClientQuotaAlteration.Op> changes) {
    command.get(admin.alterClientQuotas(new ClientQuotaAlteration(entity, changes)));
  }

  private static String text(ClientQuotaEntity entity) {
    List<String> parts = new ArrayList<>();
    new TreeMap<>(entity.entries())
        .forEach((type, name) -> parts.add(type + " " + (name == null ? "(default)" : name)));
    return String.join(", ", parts);
  }

  /** A number, perhaps with k, M or G for thousands, millions and thousands of millions. */
  static double amount(String text) {
    Matcher matcher = AMOUNT.matcher(text);
    if (!matcher.matches()) {
      throw new ToolException(
          ExitCode.USAGE,
          "'%s' is not a valid amount; use a value such as 500, 500k, 10M or 1G".formatted(text));
    }
    return Double.parseDouble(matcher.group(1)) * FACTORS.getOrDefault(matcher.group(2), 1.0);
  }
}
