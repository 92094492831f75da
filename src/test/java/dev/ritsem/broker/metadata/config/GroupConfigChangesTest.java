package dev.ritsem.broker.metadata.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.base.ErrorCode;
import dev.ritsem.base.WireException;
import dev.ritsem.broker.metadata.config.ConfigAlteration.ConfigOperation;
import dev.ritsem.broker.metadata.config.ConfigAlteration.OperationType;
import dev.ritsem.broker.metadata.controller.ControllerResult;
import dev.ritsem.broker.metadata.controller.PolicyVerdicts;
import dev.ritsem.broker.metadata.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupConfigChangesTest {
  private final GroupConfigChanges changes =
      new GroupConfigChanges(overrides -> {
        if (overrides.containsKey("bad")) {
          throw new WireException(ErrorCode.INVALID_CONFIG, "Unknown group config name: bad");
        }
      });
  private ClusterImage image = ClusterImage.EMPTY;

  @Test
  void theImageKeepsCountOfItsBytes() {
    Map<String, String> last = Map.of("key", "a longer value");
    GroupConfigsImage groups =
        GroupConfigsImage.of(List.of())
            .with("changed", Map.of("key", "value"))
            .with("removed", last)
            .with("changed", last)
            .with("removed", Map.of());

    assertThat(groups.bytes()).isEqualTo(GroupConfigsImage.bytesOf("changed", last));
  }

  @Test
  void setsAndDeletesSingleConfigsOfAGroup() {
    alter("g", ConfigOperation.set("a", "1"), ConfigOperation.set("b", " 2 "));
    assertThat(GroupConfigsImage.of(image).configs("g")).isEqualTo(Map.of("a", "1", "b", "2"));
    assertThat(GroupConfigsImage.of(image).configs("h")).isEmpty();

    alter("g", ConfigOperation.delete("a"));
    assertThat(GroupConfigsImage.of(image).configs("g")).isEqualTo(Map.of("b", "2"));

    alter("g", ConfigOperation.delete("b"));
    assertThat(GroupConfigsImage.of(image).isEmpty()).isTrue();
  }

  @Test
  void theConfigsOfAllGroupsHaveALimit() {
    String name = "g".repeat(30_000);
    List<ErrorCode> errors =
        IntStream.range(0, 600)
            .mapToObj(i -> alter(i + name, ConfigOperation.set("a", "1")).error())
            .toList();
    assertThat(errors).startsWith(ErrorCode.NONE).endsWith(ErrorCode.POLICY_VIOLATION);

    assertThat(alter(0 + name, ConfigOperation.delete("a")).error()).isEqualTo(ErrorCode.NONE);
    assertThat(alter(0 + name, ConfigOperation.set("b", "1")).error()).isEqualTo(ErrorCode.NONE);
  }

  @Test
  void replacesAllConfigsOfAGroup() {
    alter("g", ConfigOperation.set("a", "1"));

    one(new GroupConfigAlteration("g", List.of(ConfigOperation.set("b", "2")), true), false);

    assertThat(GroupConfigsImage.of(image).configs("g")).isEqualTo(Map.of("b", "2"));
  }

  @Test
  void validationAloneChangesNothing() {
    GroupConfigResult result =
        one(new GroupConfigAlteration("g", List.of(ConfigOperation.set("a", "1")), false), true);

    assertThat(result.error()).isEqualTo(ErrorCode.NONE);
    assertThat(GroupConfigsImage.of(image).isEmpty()).isTrue();
  }

  @Test
  void doesTheOperationsOfAGroupTogetherOrNotAtAll() {
    GroupConfigResult result =
        alter("g", ConfigOperation.set("a", "1"), ConfigOperation.set("bad", "1"));

    assertThat(result)
        .isEqualTo(
            new GroupConfigResult("g", ErrorCode.INVALID_CONFIG, "Unknown group config name: bad"));
    assertThat(GroupConfigsImage.of(image).isEmpty()).isTrue();
  }

  @Test
  void refusesListsAbsentValuesRepetitionsAndAGroupWithoutAName() {
    assertThat(alter("g", new ConfigOperation("a", OperationType.APPEND, "1")).error())
        .isEqualTo(ErrorCode.INVALID_CONFIG);
    assertThat(alter("g", new ConfigOperation("a", OperationType.SET, null)).error())
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(alter("g", ConfigOperation.set("a", "1"), ConfigOperation.set("a", "2")).error())
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    assertThat(alter("", ConfigOperation.set("a", "1")).error())
        .isEqualTo(ErrorCode.INVALID_REQUEST);
    GroupConfigAlteration twice = new GroupConfigAlteration("g", List.of(), false);
    assertThat(changes.alter(image, List.of(twice, twice), false, PolicyVerdicts.ALLOWED).reply())
        .extracting(GroupConfigResult::error)
        .containsExactly(ErrorCode.INVALID_REQUEST, ErrorCode.INVALID_REQUEST);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x"})
  void aMessageLeavesOutTheMiddleOfALongNameAndSplitsNoCharacter(String shift) {
    String key = shift + "😀".repeat(10_000) + shift;

    String message = alter("g", new ConfigOperation(key, OperationType.APPEND, "1")).message();

    assertThat(message)
        .hasSizeLessThanOrEqualTo(1_000)
        .startsWith("Can't APPEND to key ")
        .endsWith(" because its type is not LIST.")
        .matches(UTF_8.newEncoder()::canEncode, "has whole characters");
  }

  private GroupConfigResult alter(String group, ConfigOperation... operations) {
    return one(new GroupConfigAlteration(group, List.of(operations), false), false);
  }

  private GroupConfigResult one(GroupConfigAlteration alteration, boolean validateOnly) {
    ControllerResult<List<GroupConfigResult>> result =
        changes.alter(image, List.of(alteration), validateOnly, PolicyVerdicts.ALLOWED);
    image = image.applyAll(result.events());
    return result.reply().get(0);
  }
}
