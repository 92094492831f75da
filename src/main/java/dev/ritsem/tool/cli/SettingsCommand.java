package dev.ritsem.tool.cli;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue;
import dev.ritsem.base.config.SettingsReference;
import dev.ritsem.node.internal.NodeSettings;
import dev.ritsem.tool.cli.command.ExitCode;
import dev.ritsem.tool.cli.command.RitsemCommand;
import dev.ritsem.tool.cli.output.JsonObject;
import dev.ritsem.tool.cli.output.OutputOption;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "settings",
    description = "List every node setting with its default, unit and valid range.",
    footer = {
      "",
      "The default output is a file for --config with every setting commented out.",
      "",
      "Examples:",
      "  ritsem settings | less",
      "  ritsem settings --output json"
    })
final class SettingsCommand extends RitsemCommand {
  @Mixin private OutputOption output = new OutputOption();

  @Override
  public Integer call() {
    SettingsCatalogue catalogue = NodeSettings.catalogue();
    if (output.isTable()) {
      out().print(SettingsReference.render(catalogue));
      return ExitCode.OK;
    }
    output.print(
        catalogue.sections().stream()
            .flatMap(section -> section.settings().stream().map(setting -> json(section, setting)))
            .toList());
    return ExitCode.OK;
  }

  private static <T> JsonObject json(SettingsCatalogue.Section section, Setting<T> setting) {
    T value = setting.defaultValue();
    return new JsonObject()
        .with("name", setting.name())
        .with("section", section.title())
        .with("type", setting.type().name().toLowerCase(Locale.ROOT))
        .with("default", value == null ? null : setting.write(value))
        .with("unit", setting.unit())
        .with("range", setting.range())
        .with("documentation", setting.documentation());
  }
}
