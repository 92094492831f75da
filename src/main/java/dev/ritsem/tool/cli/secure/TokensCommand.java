package dev.ritsem.tool.cli.secure;

import dev.ritsem.client.Admin;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.security.token.delegation.TokenInformation;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Delegation tokens: passwords for a limited time, with which a job acts as its user. */
@Command(
    name = "tokens",
    description = "Create, list, renew and remove delegation tokens.",
    subcommands = {
      TokensCommand.Create.class,
      TokensCommand.ListTokens.class,
      TokensCommand.Renew.class,
      TokensCommand.Remove.class
    },
    footer = {
      "",
      "A client authenticates with the token ID as username, the HMAC as password, and tokenauth=true",
      "in sasl.jaas.config.",
      "",
      "Examples:",
      "  ritsem tokens create --days 2 --renewer scheduler",
      "  ritsem tokens list",
      "  ritsem tokens remove TOKEN-ID"
    })
public final class TokensCommand extends RitsemCommand {
  @Command(name = "create", description = "Create a token and show its HMAC.")
  static final class Create extends SecuritySubcommand {
    @Option(
        names = "--owner",
        paramLabel = "USER",
        description = "The user that the token authenticates as (default: you).")
    private @Nullable String owner;

    @Option(
        names = "--renewer",
        paramLabel = "USER",
        description = "Another user who may renew the token.")
    private List<String> renewers = new ArrayList<>();

    @Option(
        names = "--days",
        paramLabel = "N",
        description = "Maximum lifetime in days (default: the cluster's maximum).")
    private @Nullable Integer days;

    @Override
    void run(Admin admin) {
      DelegationToken token =
          get(
              admin.createDelegationToken(
                  owner == null ? null : principal(owner),
                  renewers.stream().map(TokensCommand::principal).toList(),
                  days == null ? null : Duration.ofDays(days)));
      print(
          "",
          List.of("id", "hmac", "owner", "expires", "ends"),
          List.of(
              List.of(
                  token.tokenInfo().tokenId(),
                  token.hmacAsBase64String(),
                  token.tokenInfo().ownerAsString(),
                  time(token.tokenInfo().expiryTimestamp()),
                  time(token.tokenInfo().maxTimestamp()))));
    }
  }

  @Command(name = "list", description = "List the tokens that you are authorized to see.")
  static final class ListTokens extends SecuritySubcommand {
    @Override
    void run(Admin admin) {
      print(
          "There are no tokens.",
          List.of("id", "owner", "renewers", "expires", "ends"),
          tokens(this, admin).stream()
              .map(DelegationToken::tokenInfo)
              .map(ListTokens::line)
              .toList());
    }

    private static List<Object> line(TokenInformation token) {
      return List.of(
          token.tokenId(),
          token.ownerAsString(),
          token.renewersAsString().stream().sorted().toList(),
          time(token.expiryTimestamp()),
          time(token.maxTimestamp()));
    }
  }

  /** A subcommand for one token. */
  abstract static class OfToken extends SecuritySubcommand {
    @Parameters(paramLabel = "ID", description = "The token ID, as shown by 'tokens list'.")
    private String id = "";

    /** The key with which requests name the token. */
    final byte[] hmac(Admin admin) {
      return tokens(this, admin).stream()
          .filter(token -> token.tokenInfo().tokenId().equals(id))
          .map(DelegationToken::hmac)
          .findFirst()
          .orElseThrow(() -> new ToolException(ExitCode.FAILED, "there is no token " + id));
    }
  }

  @Command(name = "renew", description = "Renew a token, up to its maximum lifetime.")
  static final class Renew extends OfToken {
    @Override
    void run(Admin admin) {
      long until = get(admin.renewDelegationToken(hmac(admin))).toEpochMilli();
      output()
          .report(
              "The token is valid until %s.".formatted(time(until)),
              new JsonObject().with("expires", time(until)).with("result", "renewed"));
    }
  }

  @Command(name = "remove", description = "Expire a token immediately.")
  static final class Remove extends OfToken {
    @Override
    void run(Admin admin) {
      get(admin.expireDelegationToken(hmac(admin)));
      output().report("Removed the token.", new JsonObject().with("result", "removed"));
    }
  }

  private static List<DelegationToken> tokens(SecuritySubcommand command, Admin admin) {
    return command.get(admin.listDelegationTokens());
  }

  private static KafkaPrincipal principal(String user) {
    return new KafkaPrincipal(KafkaPrincipal.USER_TYPE, user);
  }

  private static String time(long epochMs) {
    return Instant.ofEpochMilli(epochMs).toString();
  }
}
