package dev.ritsem.node.internal.feature;

import dev.ritsem.base.WireException;
import dev.ritsem.base.concurrent.Callbacks;
import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.broker.log.config.LogSettings;
import dev.ritsem.broker.metadata.access.ScramRecord;
import dev.ritsem.broker.metadata.access.ScramRequest.CreateFirstScramCredential;
import dev.ritsem.broker.server.handler.access.ScramKeys;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the first users of a new cluster: that of a setting, and those of Kafka's storage tool.
 * Users are in the metadata, and if every client must authenticate, only a user can add another
 * one.
 */
final class FirstUser {
  private static final Logger log = LoggerFactory.getLogger("Security");

  private static final Pattern FORM =
      Pattern.compile("(SCRAM-SHA-(?:256|512))=\\[((?:\\w+=[^,\\]]+,?)+)]");

  private static final Setting<String> FIRST_USER =
      Setting.ofPassword("ritsem.first.user")
          .documentation(
              "The initial user, created if the cluster has no users. The format is that of"
                  + " kafka-storage --add-scram:"
                  + " SCRAM-SHA-512=[name=admin,iterations=8192,salt=...,saltedpassword=...],"
                  + " with the salt and salted password in base64. 'ritsem secure init' generates"
                  + " this setting.")
          .build();

  private FirstUser() {}

  static Section section() {
    return new Section("The first user", "", List.of(FIRST_USER));
  }

  /**
   * Adds the users if the cluster has no other. The controller decides: this node's metadata may be
   * older than a change of a user's password.
   *
   * @throws SettingsException if the setting is malformed
   */
  static void add(NodeContext node) {
    List<ScramRecord> users = new ArrayList<>();
    String text = node.settings().optional(FIRST_USER).orElse("");
    if (!text.isBlank()) {
      users.add(read(text.trim()));
    }
    try {
      users.addAll(FormattedUsers.in(LogSettings.directories(node.settings())));
    } catch (IOException e) {
      log.error("Cannot read the users created by kafka-storage: {}", e.getMessage(), e);
    }
    if (users.isEmpty()) {
      return;
    }
    String names =
        users.stream().map(ScramRecord::user).distinct().collect(Collectors.joining(", "));
    Callbacks.onComplete(
        node.cluster()
            .controller()
            .ask(new CreateFirstScramCredential(users.get(0), users.subList(1, users.size()))),
        (created, failure) -> {
          if (failure == null && !created.isEmpty()) {
            log.info("Created the initial users of the cluster: {}", names);
          } else if (failure != null) {
            log.error(
                "Cannot create the initial users {}; restart the node to retry: {}",
                names,
                failure.getMessage());
          }
        });
  }

  static ScramRecord read(String text) {
    Matcher form = FORM.matcher(text);
    if (!form.matches()) {
      throw new SettingsException(FIRST_USER + " must be SCRAM-SHA-512=[name=...,salt=...,...]");
    }
    Map<String, String> values = new HashMap<>();
    for (String pair : form.group(2).split(",", -1)) {
      values.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
    }
    try {
      return ScramKeys.derive(
          value(values, "name"),
          form.group(1),
          Base64.getDecoder().decode(value(values, "salt")),
          Base64.getDecoder().decode(value(values, "saltedpassword")),
          Integer.parseInt(values.getOrDefault("iterations", "4096")));
    } catch (IllegalArgumentException | WireException e) {
      throw new SettingsException(FIRST_USER + " cannot be used: " + e.getMessage(), e);
    }
  }

  private static String value(Map<String, String> values, String name) {
    String value = values.get(name);
    if (value == null) {
      throw new IllegalArgumentException(name + " is missing");
    }
    return value;
  }
}
