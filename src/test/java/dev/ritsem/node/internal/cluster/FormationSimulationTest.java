package dev.ritsem.node.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ritsem.node.internal.cluster.FormationWorld.Outcome;
import dev.ritsem.simulation.SimulationContract;
import dev.ritsem.testing.Seeds;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/**
 * How the nodes of a grown cluster find each other, while they restart, links lose messages or are
 * cut, and the first node loses its disk. That node founds no second cluster within reach of the
 * first, a second cluster stops when it is reached, and its data never join the first.
 */
@Tag("pre-merge")
public class FormationSimulationTest extends SimulationContract<FormationSimulationTest.Course> {
  /**
   * What happened in a run.
   *
   * @param fingerprint every random decision has an effect on it
   */
  public record Course(Set<Outcome> reached, long fingerprint) {}

  public FormationSimulationTest() {
    super(10);
  }

  @Override
  protected Course run(long seed) {
    FormationWorld world = new FormationWorld(Seeds.random(Seeds.scramble(seed)));
    return new Course(world.run(), world.random().nextLong());
  }

  @Override
  protected void assertNotEmpty(List<Course> runs) {
    if (!Seeds.isReplay()) {
      assertThat(runs).flatMap(Course::reached).contains(Outcome.values());
    }
  }
}
