package dev.ritsem.multijvm.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Makes scenarios: a fixed beginning (topics, records, a group of each kind, a producer), then
 * requests of given APIs and versions with values from a seed.
 */
final class ScenarioWriter {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /**
   * APIs whose requests name nothing twice: Apache Kafka does not answer AlterConfigs then, and
   * counts such a protocol of a group twice from then on.
   */
  private static final Set<ApiKeys> NAMING_ONCE = Set.of(ApiKeys.ALTER_CONFIGS, ApiKeys.JOIN_GROUP);

  private static final int[] ODD_PERCENT = {0, 4, 4, 15, 40};

  /** An API at one version. */
  record Call(ApiKeys api, short version) {
    @Override
    public String toString() {
      return api.messageType.name + " v" + version;
    }
  }

  private ScenarioWriter() {}

  static Scenario write(long seed, String prefix, List<Call> calls) {
    Names names = new Names(prefix);
    List<Step> steps = new ArrayList<>(Beginning.of(names));
    steps.addAll(requests(seed, names, calls, Users.ADMIN));
    return new Scenario(seed, names, steps);
  }

  /** A scenario whose calls are those of a user without some permission. */
  static Scenario write(long seed, String prefix, List<Call> calls, Users.Limited user) {
    Names names = new Names(prefix);
    List<Step> steps = new ArrayList<>(Beginning.of(names));
    steps.add(user.permissions());
    steps.addAll(requests(seed, names, calls, user.name()));
    return new Scenario(seed, names, steps);
  }

  static List<Step> requests(long seed, Names names, List<Call> calls, String user) {
    Random random = new Random(seed);
    List<Step> requests = new ArrayList<>();
    for (Call call : calls) {
      Chance chance = new Chance(random, ODD_PERCENT[random.nextInt(ODD_PERCENT.length)]);
      requests.add(
          new Step(call.api(), call.version(), new Filler(call, names, chance).body(), user));
    }
    return requests;
  }

  /** Fills in one request. */
  private record Filler(Call call, Chance chance, FieldValues values) {
    Filler(Call call, Names names, Chance chance) {
      this(call, chance, new FieldValues(call.api(), names, chance));
    }

    ObjectNode body() {
      return struct(MessageSpec.request(call.api(), call.version()), null);
    }

    private ObjectNode struct(List<MessageSpec.Field> fields, @Nullable Scope outer) {
      ObjectNode struct = JSON.objectNode();
      Scope scope = new Scope(struct, outer);
      for (MessageSpec.Field field : fields) {
        struct.set(field.name(), field.isArray() ? array(field, scope) : single(field, scope));
      }
      return struct;
    }

    private JsonNode single(MessageSpec.Field field, Scope scope) {
      if (field.fields().isEmpty()) {
        return values.value(field, scope);
      }
      boolean isLeftOut = field.name().equals("topology") ? chance.oneIn(2) : !chance.isOdd();
      return field.isNullable() && isLeftOut ? JSON.nullNode() : struct(field.fields(), scope);
    }

    private JsonNode array(MessageSpec.Field field, Scope scope) {
      if (field.isNullable() && chance.oneIn(6)) {
        return JSON.nullNode();
      }
      ArrayNode array = JSON.arrayNode();
      int size = size(field);
      Set<String> identities = new HashSet<>();
      for (int i = 0; i < size; i++) {
        JsonNode element = single(element(field), scope);
        if (identities.add(NormalizedResponses.identity(element))) {
          array.add(element);
        }
      }
      if (!array.isEmpty() && chance.isOdd() && !NAMING_ONCE.contains(call.api())) {
        array.add(array.get(0).deepCopy());
      }
      return array;
    }

    private int size(MessageSpec.Field field) {
      return switch (field.name()) {
        case "assignments", "forgottenTopicsData", "configs" ->
            call.api() == ApiKeys.INCREMENTAL_ALTER_CONFIGS || chance.isOdd() ? 1 : 0;
        case "statesFilter", "typesFilter", "stateFilters", "producerIdFilters", "resourceTypes" ->
            chance.random().nextInt(2);
        case "transactions" -> 1;
        // Members join without tasks, and internal topics are created at some later moment.
        case "activeTasks", "standbyTasks", "warmupTasks" -> chance.isOdd() ? 1 : 0;
        case "stateChangelogTopics", "repartitionSourceTopics", "sourceTopicRegex" -> 0;
        default -> chance.isOdd() ? 0 : 1 + chance.random().nextInt(2);
      };
    }

    private static MessageSpec.Field element(MessageSpec.Field array) {
      return new MessageSpec.Field(array.name(), array.type(), false, false, array.fields());
    }
  }
}
