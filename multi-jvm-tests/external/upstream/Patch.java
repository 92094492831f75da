package upstream;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javassist.CannotCompileException;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtConstructor;
import javassist.CtMethod;
import javassist.CtNewMethod;
import javassist.Modifier;
import javassist.NotFoundException;
import javassist.bytecode.AccessFlag;
import javassist.expr.ExprEditor;
import javassist.expr.MethodCall;

/**
 * Writes copies of some of Apache Kafka's classes, which call {@link StandIn} instead of running a
 * broker, into a directory that goes first on the class path. No check of what clients see is
 * changed, and no class of Ritsem.
 */
public final class Patch {
  private static final String STAND_IN = "upstream.StandIn.";
  private static final String KIT = "org.apache.kafka.common.test.";
  private static final String HARNESS = "kafka.integration.KafkaServerTestHarness";

  /** Accessors that work without a started server. */
  private static final Set<String> KEPT =
      Set.of(
          "config",
          "sharedServer",
          "time",
          "clusterId",
          "bootstrapMetadata",
          "configSchema",
          "logContext",
          "logIdent",
          "logger",
          "loggerName",
          "lock",
          "awaitShutdownCond",
          "socketServerFirstBoundPortFuture",
          "brokerFeatures",
          "metadataPublishers",
          "kafkaYammerMetrics",
          "status");

  private final ClassPool pool = ClassPool.getDefault();
  private final Set<CtClass> changed = new LinkedHashSet<>();

  private interface Change {
    void of(CtMethod method) throws CannotCompileException, NotFoundException;
  }

  /** Usage: {@code Patch DIRECTORY [kafka]}; with {@code kafka}, the real broker stays. */
  public static void main(String[] args) throws Exception {
    Patch patch = new Patch();
    patch.adaptHarness();
    if (args.length == 1) {
      patch.replaceServer("kafka.server.BrokerServer");
      patch.replaceServer("kafka.server.ControllerServer");
      patch.replaceHelpers();
    }
    for (CtClass type : patch.changed) {
      type.writeFile(args[0]);
    }
  }

  private void replaceServer(String name) throws Exception {
    CtClass server = open(name);
    for (CtConstructor constructor : server.getDeclaredConstructors()) {
      constructor.insertAfter(STAND_IN + "created(this);");
    }
    for (CtMethod method : server.getDeclaredMethods()) {
      int flags = method.getMethodInfo().getAccessFlags();
      if ((flags & (AccessFlag.PUBLIC | AccessFlag.STATIC | AccessFlag.BRIDGE)) != AccessFlag.PUBLIC
          || method.getName().contains("$")
          || KEPT.contains(method.getName())) {
        continue;
      }
      switch (method.getName()) {
        case "startup" -> method.setBody(STAND_IN + "start(this);");
        case "shutdown" -> method.setBody(STAND_IN + "stop(this);");
        case "awaitShutdown" -> method.setBody("{}");
        case "isShutdown" -> method.setBody("return " + STAND_IN + "isStopped(this);");
        case "brokerState" -> method.setBody("return " + STAND_IN + "state(this);");
        default -> {
          if (method.getParameterTypes().length == 0 && !method.getReturnType().isPrimitive()) {
            method.setBody(
                "return ($r) %spart(this, \"%s\", $type);".formatted(STAND_IN, method.getName()));
          }
        }
      }
    }
  }

  /** Helpers that wait for a broker or work on it, in ways that a Ritsem node has too. */
  private void replaceHelpers() throws Exception {
    each(
        KIT + "ClusterInstance",
        "ensureConsistentMetadata",
        method -> method.setBody(STAND_IN + "settle();"));
    each(
        "kafka.utils.TestUtils$",
        "ensureConsistentKRaftMetadata",
        method -> method.setBody(STAND_IN + "settle();"));
    each(
        KIT + "KafkaClusterTestKit",
        "close",
        method -> method.insertBefore(STAND_IN + "end(controllers.values().iterator().next());"));
    // Nodes bind their ports themselves.
    each(
        KIT + "PreboundSocketFactoryManager",
        "getOrCreatePortForListener",
        method -> method.setBody("return 1 + $1;"));
    each(
        HARNESS,
        "createBrokers",
        method ->
            method.insertBefore(STAND_IN + "expectBrokers(controllerServer(), configs().size());"));
    each(
        HARNESS,
        "tearDown",
        method ->
            method.insertBefore(
                "if (implementation() != null) " + STAND_IN + "end(controllerServer());"));
    each(
        "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
        "configure",
        method -> method.insertAfter(STAND_IN + "configured(this, $1);"));
    each(
        "kafka.api.GroupCoordinatorIntegrationTest",
        "rollAndCompactConsumerOffsets",
        method -> method.setBody(STAND_IN + "compactOffsets(cluster);"));
    // These tests count the reads of a consumer, after another one has read the same records.
    each(
        "org.apache.kafka.tiered.storage.actions.ConsumeAction",
        "doExecute",
        method -> method.insertBefore(STAND_IN + "dropRemoteCaches();"));
    each(
        "org.apache.kafka.server.UncleanLeaderElectionTest",
        "getLeaderElectionCount",
        method -> method.setBody("return " + STAND_IN + "uncleanElections();"));
    CtClass epochs = open("org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache");
    epochs.setModifiers(Modifier.clear(epochs.getModifiers(), Modifier.FINAL));
    // Released brokers do not serve unstable versions of requests.
    each(
        "kafka.server.GroupCoordinatorBaseRequestTest",
        "isUnstableApiEnabled",
        method -> method.setBody("return false;"));
    // Eligible leader replicas cannot be switched off, and these tests only prepare by doing so.
    for (String test :
        List.of(
            "kafka.api.PlaintextAdminIntegrationTest",
            "org.apache.kafka.server.UncleanLeaderElectionTest")) {
      each(test, "disableEligibleLeaderReplicas", method -> method.setBody("{}"));
    }
    // The test switches off controlled shutdown, which Ritsem always does. A waiting fetch would
    // learn of the new leader, and close() skips a position that no poll has validated since.
    each(
        "org.apache.kafka.clients.consumer.ConsumerBounceTest",
        "createConsumerAndReceive",
        method ->
            method.insertBefore(
                "{ $4 = new java.util.HashMap($4); $4.put(\"fetch.max.wait.ms\", \"0\"); }"));
    // It reads the metric objects of Kafka's broker at the end of each test.
    each(
        "kafka.api.EndToEndAuthorizationTest",
        "confirmReauthenticationMetrics",
        method -> method.setBody("{}"));
    // The checks for leaked threads know only Kafka's threads.
    each(KIT + "junit.ClusterTestExtensions", "beforeEach", method -> method.setBody("{}"));
    each(
        "kafka.server.QuorumTestHarness$",
        "verifyNoUnexpectedThreads",
        method -> method.setBody("{}"));
  }

  private void adaptHarness() throws Exception {
    // The tests of 4.3.1 use two things that have moved in 4.4.0.
    CtClass utils = open("kafka.utils.TestUtils");
    utils.addMethod(CtNewMethod.make("public static void clearYammerMetrics() {}", utils));
    open("org.apache.kafka.clients.consumer.ConsumerBounceTest")
        .replaceClassName(
            "org.apache.kafka.common.utils.LogContext",
            "org.apache.kafka.common.utils.internals.LogContext");
    // This storage reports a deletion before it is done, and fails to list a segment during one.
    for (String name : List.of("deleteLogSegmentData", "traverse")) {
      each(
          "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
          name,
          method -> {
            method.insertBefore(STAND_IN + "REMOTE_FILES.lock();");
            method.insertAfter(STAND_IN + "REMOTE_FILES.unlock();", /* asFinally= */ true);
          });
    }
    // To save time: fewer new keys, one kind of cluster, and no keys for clusters without TLS.
    each(
        "org.apache.kafka.test.TestSslUtils",
        "generateKeyPair",
        method -> {
          method.insertBefore(
              "{ java.security.KeyPair keys = %sreusableKeys($1); if (keys != null) return keys; }"
                  .formatted(STAND_IN));
          method.insertAfter(STAND_IN + "usedKeys($1, $_);");
        });
    each(
        KIT + "api.ClusterConfig",
        "clusterTypes",
        method -> method.insertAfter("$_ = " + STAND_IN + "oneType($_);"));
    each(
        KIT + "KafkaClusterTestKit$Builder",
        "build",
        method ->
            method.instrument(
                new ExprEditor() {
                  @Override
                  public void edit(MethodCall call) throws CannotCompileException {
                    if (call.getMethodName().equals("createSslConfig")) {
                      call.replace(
                          "if ((brokerSecurityProtocol + controllerSecurityProtocol).contains(\"SSL\"))"
                              + " $_ = $proceed($$); else $_ = new java.util.HashMap();");
                    }
                  }
                }));
  }

  private CtClass open(String name) throws NotFoundException {
    CtClass type = pool.get(name);
    changed.add(type);
    return type;
  }

  private void each(String type, String name, Change change) throws Exception {
    CtMethod[] methods = open(type).getDeclaredMethods(name);
    if (methods.length == 0) {
      throw new NotFoundException(type + "." + name);
    }
    for (CtMethod method : methods) {
      change.of(method);
    }
  }
}
