package dev.ritsem.broker.registry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ritsem.broker.registry.RegistryEvent.SettingKind;
import dev.ritsem.wire.registryclient.RegistryException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The metadata and rules of a schema. A new version has the defaults of its subject's config, then
 * its own or else those of the previous version, then the overrides of the config.
 */
record DataContract(@Nullable JsonFragment metadata, @Nullable JsonFragment ruleSet) {
  static final DataContract NONE = new DataContract(null, null);

  /** That of the latest version of a subject. */
  static DataContract latest(RegistryState state, String subject) {
    return Optional.ofNullable(state.subject(subject))
        .flatMap(found -> found.latest(false))
        .map(version -> new DataContract(version.content().metadata(), version.content().ruleSet()))
        .orElse(NONE);
  }

  /**
   * What a new version gets that was sent with this contract.
   *
   * @throws RegistryException if the result is too large
   */
  DataContract completed(SubjectRules rules) {
    DataContract previous = latest(rules.state(), rules.subject());
    return new DataContract(
        layered(rules, "Metadata", metadata == null ? previous.metadata : metadata),
        layered(rules, "RuleSet", ruleSet == null ? previous.ruleSet : ruleSet));
  }

  private static @Nullable JsonFragment layered(
      SubjectRules rules, String part, @Nullable JsonFragment own) {
    JsonFragment merged =
        Stream.of(
                rules.value(SettingKind.CONFIG, "default" + part),
                Optional.ofNullable(own).map(JsonFragment::tree),
                rules.value(SettingKind.CONFIG, "override" + part))
            .flatMap(Optional::stream)
            .reduce(DataContract::merged)
            .map(JsonFragment::of)
            .orElse(null);
    if (merged != null && merged.json().length() > JsonFragment.LENGTH_MAX) {
      throw RegistryException.tooLarge(
          String.format(
              Locale.ROOT,
              "The metadata and the rules of a schema must not exceed %,d characters each.",
              JsonFragment.LENGTH_MAX));
    }
    return merged;
  }

  /** Objects are merged by key, and arrays by the names of their rules. Changes {@code base}. */
  private static JsonNode merged(JsonNode base, JsonNode over) {
    if (base instanceof ObjectNode object && over.isObject()) {
      over.properties()
          .forEach(field ->
              object.set(field.getKey(), merged(object.path(field.getKey()), field.getValue())));
      return object;
    }
    if (base instanceof ArrayNode array && over.isArray()) {
      Map<String, JsonNode> members = new LinkedHashMap<>();
      for (JsonNode list : List.of(array, over)) {
        list.forEach(member -> members.put(member.path("name").asText(member.toString()), member));
      }
      return array.removeAll().addAll(members.values());
    }
    return over.isNull() && !base.isMissingNode() ? base : over;
  }
}
