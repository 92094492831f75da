package dev.ritsem.broker.security.access;

import dev.ritsem.base.config.Setting;
import dev.ritsem.base.config.Settings;
import dev.ritsem.base.config.SettingsCatalogue.Section;
import dev.ritsem.base.config.SettingsException;
import dev.ritsem.base.time.Clock;
import dev.ritsem.broker.metadata.controller.Controller;
import dev.ritsem.broker.metadata.image.ImagePublisher;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/** Kafka's settings of access control. */
public final class AccessSettings {
  /** Kafka's own authorizer, which existing settings files name. */
  static final String STANDARD = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

  static final Setting<String> AUTHORIZER_CLASS_NAME =
      Setting.ofString("authorizer.class.name", "")
          .documentation(
              "The authorizer for client requests. Empty: everything is allowed. "
                  + STANDARD
                  + ": the ACLs in the cluster's metadata. Otherwise a class that implements"
                  + " Kafka's Authorizer.")
          .build();

  static final Setting<String> SUPER_USERS =
      Setting.ofString("super.users", "")
          .documentation("Principals that bypass ACL checks, for example User:admin;User:operator.")
          .build();

  static final Setting<Boolean> ALLOW_EVERYONE =
      Setting.ofBoolean("allow.everyone.if.no.acl.found", false)
          .documentation(
              "Whether all clients may access a resource that has no ACLs. Once the resource has"
                  + " an ACL, access must be granted explicitly.")
          .build();

  private AccessSettings() {}

  /**
   * Makes the authorizer that the settings name.
   *
   * @param controller stores ACLs
   * @return null if access is not controlled
   * @throws SettingsException if the class cannot be used
   */
  public static @Nullable Authorizer authorizer(
      Settings settings, ImagePublisher images, Controller controller, Clock clock) {
    String name = settings.get(AUTHORIZER_CLASS_NAME).strip();
    if (name.isEmpty()) {
      return null;
    }
    return name.equals(STANDARD)
        ? new AclAuthorizer(
            superUsers(settings), settings.get(ALLOW_EVERYONE), images, controller, clock)
        : plugin(name, settings, images, new AclChanges(controller));
  }

  /** Whether clients need permissions. */
  public static boolean isControlled(Settings settings) {
    return !settings.get(AUTHORIZER_CLASS_NAME).isBlank();
  }

  /**
   * The principals that may do everything. Names may contain commas, so semicolons separate them.
   */
  public static Set<String> superUsers(Settings settings) {
    String text = settings.get(SUPER_USERS);
    Set<String> users =
        Arrays.stream(text.split(";"))
            .map(String::strip)
            .filter(user -> !user.isEmpty())
            .collect(Collectors.toSet());
    for (String user : users) {
      if (user.indexOf(':') < 1) {
        throw new SettingsException(
            "Invalid value '%s' for %s: '%s' has no principal type; use User:%s"
                .formatted(text, SUPER_USERS, user, user));
      }
    }
    return users;
  }

  // A plugin may fail in any way; its name helps to find out why.
  private static Authorizer plugin(
      String name, Settings settings, ImagePublisher images, AclChanges changes) {
    try {
      Authorizer authorizer = Utils.newInstance(name, Authorizer.class);

      authorizer.configure(new HashMap<>(settings.originals()));
      AuthorizerMetrics.offerTo(authorizer, name);
      if (MetadataAuthorizerPlugin.isImplementedBy(authorizer.getClass())) {
        MetadataAuthorizerPlugin.connect(authorizer, images, changes);
      }
      return authorizer;
    } catch (ClassNotFoundException e) {
      throw new SettingsException(
          "%s: class %s not found. To store ACLs in the cluster metadata, use %s"
              .formatted(AUTHORIZER_CLASS_NAME, name, STANDARD),
          e);
    } catch (LinkageError e) {
      throw new SettingsException(
          "%s: %s depends on a missing or incompatible class: %s"
              .formatted(AUTHORIZER_CLASS_NAME, name, e.getMessage()),
          e);
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw new SettingsException(
          "%s: %s cannot be used: %s".formatted(AUTHORIZER_CLASS_NAME, name, e.getMessage()), e);
    }
  }

  public static Section section() {
    return new Section(
        "Access control",
        "What authenticated clients may do.",
        List.of(
            AUTHORIZER_CLASS_NAME,
            SUPER_USERS,
            ALLOW_EVERYONE,
            PolicyPlugins.CREATE_TOPIC_POLICY,
            PolicyPlugins.ALTER_CONFIG_POLICY));
  }
}
