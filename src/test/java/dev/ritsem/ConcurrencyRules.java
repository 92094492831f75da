package dev.ritsem;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The places that may create threads and use locks. See docs/internals/threads.md. */
class ConcurrencyRules {
  private static final Path SOURCES = Path.of("src/main/java/dev/ritsem");

  private static final Pattern LOCK =
      Pattern.compile(
          "^(?!\\s*[/*]).*(\\bsynchronized|java\\.util\\.concurrent\\.locks\\.\\w*Lock\\b)");

  /** Files, and directories with a trailing slash. */
  private static final List<String> MAY_LOCK =
      List.of(
          // Record bytes pass through these packages, where a hand-off to an actor costs too much.
          "broker/log/",
          "broker/keyindex/KeyIndex",
          "broker/replication/",
          "broker/server/",
          "wire/transport/",
          "broker/tier/",
          "broker/metrics/",
          // Shared limits and caches, which event loops must query without waiting.
          "base/concurrent/FairExecutor",
          "base/concurrent/FairPlaces",
          "base/concurrent/Lazy",
          "base/concurrent/PrefixExecutor",
          "base/limit/BackgroundWork",
          "base/limit/Limiter",
          "base/limit/LruCache",
          "base/limit/MemoryBudget",
          "base/limit/SharedBudget",
          "base/limit/SharedPins",
          "node/internal/memory/",
          // Probes of progress, which must not wait for a thread that may hang.
          "broker/liveness/ProgressProbe",
          "node/internal/cluster/ConditionWatch",
          "base/concurrent/SingleFlight",
          "base/limit/TokenBucket",
          // Changes fields of a library, under the lock that the library uses for them.
          "wire/schema/UnknownConstants",
          // Caches with their own rules for loading or expiry.
          "client/Admin",
          "broker/coordinator/CoordinatorLocator",
          "broker/coordinator/ProducerIds",
          "broker/http/HttpSessions",
          "broker/security/ReplayCache",
          "client/internal/diagnostics/LagTrend",
          "wire/registryclient/KnownSchemas",
          "wire/registryclient/ReaderPermissions",
          "wire/schema/SchemaCache",
          "service/console/RecentSamples",
          "service/console/Refreshed",
          "service/rest/consume/MatchingTopics",
          // Exception: starting and closing resources, which must also work without a running actor
          // system.
          "client/internal/transport/LoginWhenNeeded",
          "node/internal/assembly/",
          "node/internal/feature/HttpFeature",
          "node/internal/feature/MetricsFeature",
          // Exception: commands and test tools, whose callbacks run outside of actors.
          "tool/cli/connect/KeptProgram",
          "tool/cli/node/process/NodeRecord",
          "tool/cli/connection/ConnectionNotices",
          "tool/connect/DownloadListener",
          "client/internal/diagnostics/ClusterVerification",
          "testkit/",
          // Exception: required by an interface or an object of Akka, the JDK, a library or a
          // plugin.
          "tool/cli/output/LogOutput",
          "client/internal/store/RocksStores",
          "broker/liveness/membership/MemberDetector",
          "node/internal/akka/TicklessScheduler",
          "wire/routing/Retries",
          "wire/schema/LimitedJson",
          "broker/security/ListenerConfigs",
          // Exception: state that actors or stream stages share with synchronous callers.
          "client/ConnectionEvents",
          "client/internal/RestartingControl",
          "client/internal/group/TransactionHold",
          "broker/coordinator/group/GroupMetrics",
          "broker/coordinator/transaction/CommitGate",
          "broker/coordinator/share/ShareCoordinatorMetrics",
          "broker/liveness/BrokerSession",
          "node/internal/cluster/EmptyVoters",
          "broker/metadata/controller/WaitingClientAsks",
          "broker/metadata/image/ImageArrivals",
          "broker/metadata/image/ImagePublisher");

  /** Reads the sources, because ArchUnit does not see synchronized blocks. */
  @ArchTest
  static void locks_are_used_only_in_the_listed_places(JavaClasses unused) throws IOException {
    List<String> locking = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SOURCES)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
        if (Files.readAllLines(file).stream().anyMatch(LOCK.asPredicate())) {
          locking.add(SOURCES.relativize(file).toString().replace('\\', '/'));
        }
      }
    }
    assertThat(locking)
        .as("locks outside of the list: use an actor, or a cache or limit from base")
        .filteredOn(file -> MAY_LOCK.stream().noneMatch(place -> covers(place, file)))
        .isEmpty();
    assertThat(MAY_LOCK)
        .as("listed places without a lock: remove them from the list")
        .filteredOn(place -> locking.stream().noneMatch(file -> covers(place, file)))
        .isEmpty();
  }

  private static boolean covers(String place, String file) {
    return place.endsWith("/") ? file.startsWith(place) : file.equals(place + ".java");
  }

  /** Akka's scheduler must use the thread factory that Akka passes in. */
  @ArchTest
  static void thread_pools_are_created_in_one_place(JavaClasses all) {
    assertThat(
            callers(
                all,
                call ->
                    call.getTargetOwner().isEquivalentTo(Executors.class)
                        || creates(call, ThreadPoolExecutor.class)
                        || creates(call, ScheduledThreadPoolExecutor.class)
                        || creates(call, ForkJoinPool.class)
                        || creates(call, Timer.class)))
        .containsOnly("base.concurrent.IdleThreads", "node.internal.akka.TicklessScheduler");
  }

  @ArchTest
  static void single_threads_only_start_and_stop_a_node(JavaClasses all) {
    assertThat(callers(all, call -> creates(call, Thread.class)))
        .filteredOn(ConcurrencyRules::canRunInANode)
        .containsOnly(
            "base.concurrent.IdleThreads",
            "node.HostedNode",
            "node.internal.akka.NodeAkkaConfig",
            "node.internal.assembly.RestartingNode");
  }

  @ArchTest
  static void a_node_submits_no_tasks_to_the_shared_pools_of_the_jvm(JavaClasses all) {
    assertThat(
            callers(all, call -> Set.of("delayedExecutor", "commonPool").contains(call.getName())))
        .noneMatch(ConcurrencyRules::canRunInANode);
  }

  /**
   * Users share these threads, and can make the registry and the brokers respond slowly to them.
   */
  @ArchTest
  static void services_and_schema_lookups_do_not_wait_for_futures(JavaClasses all) {
    assertThat(
            callers(
                all,
                call ->
                    call.getTargetOwner().isAssignableTo(Future.class)
                        && Set.of("get", "join").contains(call.getName())))
        .filteredOn(type ->
            Stream.of("service.", "broker.http.", "broker.registry.", "wire.registryclient.")
                .anyMatch(type::startsWith))
        // Its blocking methods are for the serdes of clients.
        .isSubsetOf("wire.registryclient.RegistryClient");
  }

  private static boolean canRunInANode(String type) {
    return !type.startsWith("tool.cli.") && !type.startsWith("testkit.");
  }

  private static boolean creates(JavaAccess<?> call, Class<?> type) {
    return call.getName().equals("<init>") && call.getTargetOwner().isAssignableTo(type);
  }

  private static List<String> callers(JavaClasses all, Predicate<JavaAccess<?>> matches) {
    return all.stream()
        .filter(type -> type.getAccessesFromSelf().stream().anyMatch(matches))
        .map(type -> type.getName().substring("dev.ritsem.".length()))
        .toList();
  }
}
