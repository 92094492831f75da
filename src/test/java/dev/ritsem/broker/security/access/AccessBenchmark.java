package dev.ritsem.broker.security.access;

import dev.ritsem.base.config.Settings;
import dev.ritsem.broker.metadata.access.AclRecord;
import dev.ritsem.broker.metadata.access.AclRequest.CreateAclRecords;
import dev.ritsem.broker.metadata.controller.ControllerSettings;
import dev.ritsem.broker.metadata.controller.CoreController;
import dev.ritsem.testing.ManualClock;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What a decision costs with 10,000 ACLs: one that is repeated, and one that is searched. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 3, time = 1)
@Fork(1)
@State(Scope.Thread)
public class AccessBenchmark {
  private static final int ACLS = 10_000;
  private static final byte[] TOPIC = "department-0.topic-0".getBytes(StandardCharsets.US_ASCII);

  private final CoreController controller =
      new CoreController(ControllerSettings.of(Settings.defaults()), Settings.defaults());
  private final RequestAccess access =
      new RequestAccess(
          new SomeRequest("user-0"),
          new AclAuthorizer(
              Set.of(), false, controller.publisher(), controller, new ManualClock(0)));
  private int topic;

  @Setup
  public void createAcls() {
    controller
        .ask(
            new CreateAclRecords(
                IntStream.range(0, ACLS)
                    .mapToObj(i ->
                        new AclRecord(
                            ResourceType.TOPIC.code(),
                            i % 2 == 0 ? AclRecord.LITERAL : AclRecord.PREFIXED,
                            "department-%d.topic-%d".formatted(i % 100, i),
                            "User:user-" + i % 1_000,
                            AclRecord.ANY_NAME,
                            AclOperation.READ.code(),
                            3))
                    .toList()))
        .toCompletableFuture()
        .join();
  }

  /** The name is a new text, as in each request. */
  @Benchmark
  public boolean repeated() {
    return access.allows(
        AclOperation.READ, ResourceType.TOPIC, new String(TOPIC, StandardCharsets.US_ASCII));
  }

  @Benchmark
  public boolean searched() {
    topic++;
    return access.allowsQuietly(AclOperation.READ, ResourceType.TOPIC, "department-0." + topic);
  }
}
