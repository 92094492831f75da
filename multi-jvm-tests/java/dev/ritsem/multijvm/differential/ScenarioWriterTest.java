package dev.ritsem.multijvm.differential;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.multijvm.differential.ScenarioWriter.Call;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ScenarioWriterTest {
  private static final int TIMES = 20;

  static Stream<ApiKeys> apis() {
    return ApiKeys.clientApis().stream();
  }

  @ParameterizedTest
  @MethodSource("apis")
  void hasValuesForTheFieldsOfEveryApi(ApiKeys api) {
    List<Call> calls =
        IntStream.rangeClosed(api.oldestVersion(), api.latestVersion())
            .boxed()
            .flatMap(version -> IntStream.range(0, TIMES).mapToObj(i -> version))
            .map(version -> new Call(api, version.shortValue()))
            .toList();
    ServerMemory memory = new ServerMemory();
    assertThat(ScenarioWriter.write(api.id, "s0-", calls).steps())
        .allSatisfy(step ->
            assertThat(MessageJson.request(step.api(), step.version(), memory.resolve(step.body())))
                .isNotNull());
  }
}
