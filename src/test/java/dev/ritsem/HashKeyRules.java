package dev.ritsem;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaParameterizedType;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.junit.ArchTest;
import dev.ritsem.base.limit.Limiter;
import dev.ritsem.base.limit.LruCache;
import dev.ritsem.base.limit.SharedBudget;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A hash table searches keys with equal hashes one by one, unless they are comparable. So a client
 * that can choose the hashes of many keys can keep a thread busy. The rule sees the types of fields
 * and methods that are keyed by records; {@link HashTablesTest} finds the other tables.
 */
class HashKeyRules {
  private static final Set<Class<?>> TABLES =
      Set.of(
          Map.class,
          HashMap.class,
          LinkedHashMap.class,
          ConcurrentMap.class,
          ConcurrentHashMap.class,
          Set.class,
          HashSet.class,
          LinkedHashSet.class,
          LruCache.class,
          Limiter.class,
          SharedBudget.class);

  static final String IN_NODES =
      "dev.ritsem.(base|broker|node|service|wire|client.internal.diagnostics).*";

  /** The keys that need no order, with the reason. */
  private static final Set<String> HARMLESS =
      Set.of(
          // The node, an operator or another node chooses the values.
          "BatchRun",
          "BodySchemas",
          "GroupType",
          "KraftMetadata$QuotaId",
          "KraftRecord$QuotaEntityPart",
          "NodeAddress",
          "QuorumMessage$VoterId",
          "RemoteReader$Wanted",
          "SocketMetrics$Place",
          "VerificationGuards$Key",
          // They contain a random topic id, or are a digest.
          "CurrentRecords$KeyVersion",
          "DelayedDelivery$Key",
          "IsrProposals$Key",
          "PartitionRef",
          "TopicIdPartition",
          "TrashedPartitions$Key",
          // The table has a limit, and a request looks up one key.
          "AbortedSearches$SearchedPart",
          "HttpConsumers$Key",
          "HttpLogin$Attempt",
          "ListedActions$Source",
          "RecentReplies$Key",
          "SharedQuota",
          // The table has only the defaults.
          "ConfigDescriptions$Described",

          // They contain a task or a future, which has the hash of its identity.
          "DigestWorkers$Compute",
          "Limiter$Waiting",
          // Its tables are sorted.
          "Member");

  @ArchTest
  static void keys_whose_hash_a_client_can_choose_are_comparable(JavaClasses classes) {
    Set<String> unordered =
        classes.stream()
            .filter(type -> type.getName().matches(IN_NODES))
            .flatMap(HashKeyRules::declaredTypes)
            .flatMap(HashKeyRules::keys)
            .flatMap(key -> Stream.concat(Stream.of(key), implementations(key)))
            .filter(key -> key.isRecord() && !key.isAssignableTo(Comparable.class))
            .filter(HashKeyRules::hasFreeHash)
            .map(key -> key.getName().substring(key.getPackageName().length() + 1))
            .collect(Collectors.toCollection(TreeSet::new));
    assertThat(unordered).containsExactlyInAnyOrderElementsOf(HARMLESS);
  }

  static boolean isHarmless(String canonicalName) {
    return canonicalName.startsWith("dev.ritsem.")
        && HARMLESS.stream().anyMatch(key -> canonicalName.endsWith("." + key.replace('$', '.')));
  }

  private static Stream<JavaType> declaredTypes(JavaClass type) {
    return Stream.concat(
        type.getFields().stream().map(JavaField::getType),
        type.getCodeUnits().stream().flatMap(HashKeyRules::signature));
  }

  private static Stream<JavaType> signature(JavaCodeUnit code) {
    return Stream.concat(Stream.of(code.getReturnType()), code.getParameterTypes().stream());
  }

  private static Stream<JavaClass> keys(JavaType type) {
    if (!(type instanceof JavaParameterizedType generic)) {
      return Stream.of();
    }
    Stream<JavaClass> inner = generic.getActualTypeArguments().stream().flatMap(HashKeyRules::keys);
    return TABLES.stream().anyMatch(type.toErasure()::isEquivalentTo)
        ? Stream.concat(Stream.of(generic.getActualTypeArguments().get(0).toErasure()), inner)
        : inner;
  }

  /** Those of a sealed interface, which are declared in it. */
  private static Stream<JavaClass> implementations(JavaClass key) {
    return key.getAllSubclasses().stream()
        .filter(type -> type.getEnclosingClass().filter(key::equals).isPresent());
  }

  /** Whether there are enough values for many to have the same hash. */
  private static boolean hasFreeHash(JavaClass type) {
    if (type.isRecord()) {
      return type.getFields().stream()
          .filter(field -> !field.getModifiers().contains(JavaModifier.STATIC))
          .anyMatch(field -> hasFreeHash(field.getRawType()));
    }
    return Stream.of(String.class, long.class, UUID.class).anyMatch(type::isEquivalentTo)
        || type.isAssignableTo(Map.class)
        || type.isAssignableTo(Collection.class);
  }
}
