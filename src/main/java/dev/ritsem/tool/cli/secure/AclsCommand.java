package dev.ritsem.tool.cli.secure;

import dev.ritsem.client.Admin;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.command.ToolException;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.wire.calls.AclText;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Who may do what. */
@Command(
    name = "acls",
    description = "Manage ACLs and explain authorization decisions.",
    subcommands = {
      AclsCommand.Allow.class,
      AclsCommand.Deny.class,
      AclsCommand.ListAcls.class,
      AclsCommand.Remove.class,
      AclWhyCommand.class
    },
    footer = {
      "",
      "A name that ends in an asterisk matches a prefix. Quote it to prevent shell expansion.",
      "",
      "Examples:",
      "  ritsem acls allow --user billing --read orders --group billing",
      "  ritsem acls allow --user billing --write 'invoices*'",
      "  ritsem acls why --user billing --operation write --topic orders",
      "  ritsem acls list --user billing",
      "  ritsem acls remove --user billing --read orders"
    })
public final class AclsCommand extends RitsemCommand {
  /** A subcommand with the options that say who and what. */
  abstract static class OfSelection extends SecuritySubcommand {
    @Mixin private AclSelection selection = new AclSelection();

    final AclSelection selection() {
      return selection;
    }

    final void create(Admin admin, AclPermissionType permission) {
      selection.checkHost();
      List<AclBinding> bindings = selection.bindings(permission);
      if (bindings.isEmpty()) {
        throw new ToolException(
            ExitCode.USAGE, "specify an operation and a resource, such as --read TOPIC");
      }
      get(admin.createAcls(bindings));
      bindings.forEach(
          binding -> output().report(AclText.of(binding), json(binding).with("result", "created")));
    }
  }

  @Command(name = "allow", description = "Add ACLs that allow operations.")
  static final class Allow extends OfSelection {
    @Override
    void run(Admin admin) {
      create(admin, AclPermissionType.ALLOW);
    }
  }

  @Command(
      name = "deny",
      description = "Add ACLs that deny operations, overriding any ACLs that allow them.")
  static final class Deny extends OfSelection {
    @Override
    void run(Admin admin) {
      create(admin, AclPermissionType.DENY);
    }
  }

  @Command(name = "list", description = "List ACLs.")
  static final class ListAcls extends OfSelection {
    @Override
    void run(Admin admin) {
      Collection<AclBinding> found = get(admin.describeAcls(ofUser(selection())));
      print(
          "There are no ACLs" + (selection().principal() == null ? "." : " for this user."),
          List.of("permission", "principal", "operation", "resource", "host"),
          found.stream()
              .map(binding ->
                  List.of(
                      AclText.lower(binding.entry().permissionType()),
                      binding.entry().principal(),
                      AclText.lower(binding.entry().operation()),
                      AclText.resource(binding.pattern()),
                      binding.entry().host()))
              .sorted(Comparator.comparing(Object::toString))
              .toList());
    }
  }

  @Command(
      name = "remove",
      description = "Remove matching ACLs, or all of a user's ACLs if you specify only --user.")
  static final class Remove extends OfSelection {
    @Override
    void run(Admin admin) {
      List<AclBinding> named = selection().bindings(AclPermissionType.ALLOW);
      List<AclBindingFilter> filters =
          named.isEmpty()
              ? List.of(ofUser(selection()))
              : named.stream()
                  .map(binding ->
                      new AclBindingFilter(
                          binding.pattern().toFilter(),
                          new AccessControlEntryFilter(
                              binding.entry().principal(),
                              selection().host(),
                              binding.entry().operation(),
                              AclPermissionType.ANY)))
                  .toList();
      Collection<AclBinding> removed = get(admin.deleteAcls(filters));
      if (removed.isEmpty()) {
        throw new ToolException(ExitCode.FAILED, "there is no such ACL; see 'acls list'");
      }
      removed.forEach(binding ->
          output()
              .report("Removed: " + AclText.of(binding), json(binding).with("result", "removed")));
    }
  }

  private static JsonObject json(AclBinding binding) {
    return new JsonObject()
        .with("permission", AclText.lower(binding.entry().permissionType()))
        .with("principal", binding.entry().principal())
        .with("operation", AclText.lower(binding.entry().operation()))
        .with("resource", AclText.resource(binding.pattern()))
        .with("host", binding.entry().host());
  }

  private static AclBindingFilter ofUser(AclSelection selection) {
    return new AclBindingFilter(
        ResourcePatternFilter.ANY,
        new AccessControlEntryFilter(
            selection.principal(), selection.host(), AclOperation.ANY, AclPermissionType.ANY));
  }
}
