package dev.ritsem.tool.cli.secure;

import dev.ritsem.client.Admin;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.Console;
import dev.ritsem.tool.cli.output.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.ScramMechanism;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** The users whose passwords the cluster keeps. */
@Command(
    name = "users",
    description = "Add, list and remove users, and change their passwords.",
    subcommands = {
      UsersCommand.Add.class,
      UsersCommand.ListUsers.class,
      UsersCommand.Remove.class,
      UsersCommand.Password.class
    },
    footer = {
      "",
      "Passwords are prompted for or read from standard input. Clients authenticate with SCRAM-SHA-256",
      "or SCRAM-SHA-512. SCRAM fails with librdkafka before 2.6.1, as in Debian's kcat; such clients",
      "can use sasl.mechanisms=PLAIN on a TLS listener that enables PLAIN.",
      "",
      "Examples:",
      "  ritsem users add billing",
      "  ritsem users password billing < new-password.txt",
      "  ritsem users list",
      "  ritsem users remove billing"
    })
public final class UsersCommand extends RitsemCommand {

  private final Console console;

  public UsersCommand(Console console) {
    this.console = console;
  }

  /** A subcommand for one user. */
  abstract static class OfUser extends SecuritySubcommand {
    @Parameters(paramLabel = "USER", description = "The user's name.")
    private String user = "";

    @ParentCommand
    private UsersCommand parent = new UsersCommand(new Console(System.in, System.out));

    final String user() {
      return user;
    }

    /** Gives the user a password of the caller's choice. */
    final void setPassword(Admin admin) {
      get(admin.setPassword(user, parent.readPassword(user)));
    }

    final boolean exists(Admin admin) {
      return !get(admin.describeUsers(List.of(user))).isEmpty();
    }

    final ToolException unknown() {
      return new ToolException(ExitCode.FAILED, "there is no user " + user);
    }
  }

  @Command(name = "add", description = "Add a user.")
  static final class Add extends OfUser {
    @Override
    void run(Admin admin) {
      if (exists(admin)) {
        throw new ToolException(
            ExitCode.FAILED, "user %s already exists; see 'users password'".formatted(user()));
      }
      setPassword(admin);
      output()
          .report(
"""
Added user %s. Clients authenticate with SCRAM. Clients built on librdkafka before
2.6.1, such as Debian's kcat, must use sasl.mechanisms=PLAIN over TLS instead.\
"""
                  .formatted(user()),
              new JsonObject().with("user", user()).with("result", "created"));
    }
  }

  @Command(name = "password", description = "Change a user's password.")
  static final class Password extends OfUser {
    @Override
    void run(Admin admin) {
      if (!exists(admin)) {
        throw unknown();
      }
      setPassword(admin);
      output()
          .report(
              "Changed the password of %s. Existing connections remain open.".formatted(user()),
              new JsonObject().with("user", user()).with("result", "altered"));
    }
  }

  @Command(name = "remove", description = "Remove a user, keeping the user's ACLs and quotas.")
  static final class Remove extends OfUser {
    @Override
    void run(Admin admin) {
      if (!get(admin.deleteUser(user()))) {
        throw unknown();
      }
      output()
          .report(
              "Removed user %s. Existing connections remain open.".formatted(user()),
              new JsonObject().with("user", user()).with("result", "removed"));
    }
  }

  @Command(name = "list", description = "List the users.")
  static final class ListUsers extends SecuritySubcommand {
    @Override
    void run(Admin admin) {
      print(
          "There are no users.",
          List.of("user", "mechanisms"),
          get(admin.listUsers()).entrySet().stream()
              .map(user ->
                  List.of(
                      user.getKey(),
                      user.getValue().stream()
                          .map(ScramMechanism::mechanismName)
                          .sorted()
                          .toList()))
              .toList());
    }
  }

  private String readPassword(String user) {
    String password =
        Optional.ofNullable(System.console())
            .filter(terminal -> console.isTyped())
            .map(terminal -> ask(terminal, user))
            .orElseGet(this::readLine);
    if (password.isEmpty()) {
      throw new ToolException(ExitCode.USAGE, "no password was given");
    }
    return password;
  }

  private static String ask(java.io.Console terminal, String user) {
    String password = new String(terminal.readPassword("Password for %s: ", user));
    if (!password.equals(new String(terminal.readPassword("Again: ")))) {
      throw new ToolException(ExitCode.USAGE, "the passwords do not match");
    }
    return password;
  }

  private String readLine() {
    try {
      String line =
          new BufferedReader(new InputStreamReader(console.in(), StandardCharsets.UTF_8))
              .readLine();
      return line == null ? "" : line;
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot read the password", e);
    }
  }
}
