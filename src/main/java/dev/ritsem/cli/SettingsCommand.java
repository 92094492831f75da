package dev.ritsem.cli;

import dev.ritsem.cli.tool.ExitCode;
import dev.ritsem.cli.tool.JsonObject;
import dev.ritsem.cli.tool.OutputOption;
import dev.ritsem.cli.tool.RitsemCommand;
import dev.ritsem.config.Setting;
import dev.ritsem.config.SettingsCatalogue;
import dev.ritsem.config.SettingsReference;
import dev.ritsem.node.NodeSettings;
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
