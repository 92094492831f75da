package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.broker.registry.RegistryEvent.SettingKind;
import dev.ritsem.broker.registry.RegistryState.Setting;
import dev.ritsem.wire.registryclient.RegistryException;
import dev.ritsem.wire.registryclient.RegistryReply;
import dev.ritsem.wire.schema.CompatibilityLevel;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** The operations that read and change configs and modes, of subjects and of all subjects. */
final class SettingOperations {
  private static final String DEFAULT_TO_GLOBAL = "defaultToGlobal";
  private static final String DEFAULT_OPTION =
      "If true, a subject without its own value returns the inherited value instead of 404.";
  private static final String FORCE = "force";
  private static final String FORCE_OPTION = "If true, allows IMPORT even if schemas exist.";

  private SettingOperations() {}

  static List<RegistryOperation> all() {
    return Stream.concat(of("", "the global").stream(), of("/{subject}", "a subject's").stream())
        .toList();
  }

  private static List<RegistryOperation> of(String path, String whose) {
    return List.of(
        RegistryOperation.read(
                "/config" + path,
                "Returns %s config, including the compatibility level.".formatted(whose),
                SettingOperations::config)
            .option(DEFAULT_TO_GLOBAL, DEFAULT_OPTION),
        RegistryOperation.change(
            "PUT",
            "/config" + path,
            "Updates %s config, including the compatibility level.".formatted(whose),
            SettingOperations::setConfig),
        RegistryOperation.change(
            "DELETE",
            "/config" + path,
            "Resets %s config and returns the previous config.".formatted(whose),
            session -> remove(session, SettingKind.CONFIG)),
        RegistryOperation.read(
                "/mode" + path,
                "Returns %s mode.".formatted(whose),
                session -> {
                  String subject = readable(session);
                  if (isMissing(session, SettingKind.MODE, subject)) {
                    throw RegistryException.noMode(subject);
                  }
                  return RegistryReply.json(mode(session.rules(subject).mode()));
                })
            .option(DEFAULT_TO_GLOBAL, DEFAULT_OPTION),
        RegistryOperation.change(
                "PUT", "/mode" + path, "Sets %s mode.".formatted(whose), SettingOperations::setMode)
            .option(FORCE, FORCE_OPTION),
        RegistryOperation.change(
            "DELETE",
            "/mode" + path,
            "Resets %s mode and returns the previous mode.".formatted(whose),
            session -> remove(session, SettingKind.MODE)));
  }

  /** The subject in the path; empty for all. */
  private static String subject(RegistrySession session) {
    return session.call().values().containsKey("subject") ? session.call().subject() : "";
  }

  /** Each user may read the settings that hold for all subjects. */
  private static String readable(RegistrySession session) {
    String subject = subject(session);
    if (!subject.isEmpty()) {
      session.permissions().requireRead(subject);
    }
    return subject;
  }

  private static String changeable(RegistrySession session) {
    String subject = subject(session);
    session.permissions().require(AclOperation.ALTER_CONFIGS, subject);
    return subject;
  }

  private static boolean isMissing(RegistrySession session, SettingKind kind, String subject) {
    return !subject.isEmpty()
        && !session.call().isSet(DEFAULT_TO_GLOBAL)
        && session.state().settings(kind).get(subject) == null;
  }

  private static RegistryReply config(RegistrySession session) {
    String subject = readable(session);
    if (isMissing(session, SettingKind.CONFIG, subject)) {
      throw RegistryException.noConfig(subject);
    }
    Setting own = session.state().configs().get(subject);
    return RegistryReply.json(
        withLevel(own == null ? Map.of() : own.fields(), session.rules(subject).level()));
  }

  private static ObjectNode withLevel(Map<String, JsonFragment> fields, CompatibilityLevel level) {
    Map<String, JsonFragment> all = new TreeMap<>(fields);
    all.putIfAbsent(SubjectRules.LEVEL, JsonFragment.ofText(level.name()));
    return view(all);
  }

  private static ObjectNode view(Map<String, JsonFragment> fields) {
    ObjectNode view = JsonNodeFactory.instance.objectNode();
    fields.forEach((name, field) -> field.putInto(view, name));
    view.remove(RegistryMemoryLimit.OWNER);
    return view;
  }

  private static CompletionStage<RegistryReply> setConfig(RegistrySession session) {
    String subject = changeable(session);
    JsonNode body = session.call().json();
    if (!body.isObject() || body.isEmpty()) {
      throw RegistryException.badLevel("");
    }
    // The change may wait for long, and only the size of its text is charged.
    JsonFragment fields = JsonFragment.of(body);
    return session.change(
        state -> SettingControl.setConfig(state, subject, fields, session.limit()),
        JsonFragment::tree);
  }

  private static CompletionStage<RegistryReply> setMode(RegistrySession session) {
    String subject = changeable(session);
    RegistryMode mode = RegistryMode.of(session.call().json().path("mode").asText(""));
    boolean force = session.call().isSet(FORCE);
    return session.change(
        state -> SettingControl.setMode(state, subject, mode, force, session.limit()),
        SettingOperations::mode);
  }

  private static Map<String, String> mode(RegistryMode mode) {
    return Map.of(SubjectRules.MODE, mode.name());
  }

  private static CompletionStage<RegistryReply> remove(RegistrySession session, SettingKind kind) {
    String subject = changeable(session);
    return session.change(
        state -> SettingControl.remove(state, kind, subject),
        before ->
            kind == SettingKind.MODE
                ? before.isEmpty() ? mode(RegistryMode.READWRITE) : view(before)
                : withLevel(before, CompatibilityLevel.BACKWARD));
  }
}
