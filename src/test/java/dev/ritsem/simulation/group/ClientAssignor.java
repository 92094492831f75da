package dev.ritsem.simulation.group;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** How the leader of a classic group shares the partitions out. */
enum ClientAssignor {
  /** Eager: all members have revoked everything; assigns all partitions. */
  RANGE("range") {
    @Override
    SortedMap<String, SortedSet<Integer>> assign(
        SortedMap<String, ClassicSubscription> members, int partitions) {
      SortedMap<String, SortedSet<Integer>> shares = empty(members);
      for (int partition = 0; partition < partitions; partition++) {
        smallest(shares).add(partition);
      }
      return shares;
    }
  },
  /** Cooperative: a partition that moves is assigned only after its owner has revoked it. */
  COOPERATIVE("cooperative-sticky") {
    @Override
    SortedMap<String, SortedSet<Integer>> assign(
        SortedMap<String, ClassicSubscription> members, int partitions) {
      Map<Integer, String> holders = holders(members);
      SortedMap<String, SortedSet<Integer>> shares = empty(members);
      int most = (partitions + members.size() - 1) / members.size();
      SortedSet<Integer> kept = new TreeSet<>();
      shares.forEach((member, share) -> {
        for (int partition = 0; partition < partitions && share.size() < most; partition++) {
          if (member.equals(holders.get(partition))) {
            share.add(partition);
            kept.add(partition);
          }
        }
      });
      for (int partition = 0; partition < partitions; partition++) {
        if (!kept.contains(partition)) {
          smallest(shares).add(partition);
        }
      }
      // The owner of a partition that moves revokes it first.
      shares.forEach((member, share) ->
          share.removeIf(partition -> !holders.getOrDefault(partition, member).equals(member)));
      return shares;
    }
  };

  private final String protocol;

  ClientAssignor(String protocol) {
    this.protocol = protocol;
  }

  String protocol() {
    return protocol;
  }

  abstract SortedMap<String, SortedSet<Integer>> assign(
      SortedMap<String, ClassicSubscription> members, int partitions);

  /** If two members claim a partition, the one that was given it later counts. */
  private static Map<Integer, String> holders(SortedMap<String, ClassicSubscription> members) {
    Map<Integer, String> holders = new HashMap<>();
    Map<Integer, Integer> since = new HashMap<>();
    members.forEach((member, subscription) -> {
      for (int partition : subscription.owned()) {
        if (subscription.generation() > since.getOrDefault(partition, Integer.MIN_VALUE)) {
          holders.put(partition, member);
          since.put(partition, subscription.generation());
        }
      }
    });
    return holders;
  }

  private static SortedMap<String, SortedSet<Integer>> empty(
      SortedMap<String, ClassicSubscription> members) {
    SortedMap<String, SortedSet<Integer>> shares = new TreeMap<>();
    members.keySet().forEach(member -> shares.put(member, new TreeSet<>()));
    return shares;
  }

  private static SortedSet<Integer> smallest(SortedMap<String, SortedSet<Integer>> shares) {
    return shares.values().stream().min(Comparator.comparingInt(Collection::size)).orElseThrow();
  }
}
