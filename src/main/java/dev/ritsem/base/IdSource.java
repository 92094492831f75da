package dev.ritsem.base;

import java.util.UUID;
import java.util.random.RandomGenerator;

/** A source of random ids for topics, directories, clusters and fetch sessions. */
public interface IdSource {
  UUID nextUuid();

  /** Creates version 4 UUIDs from a generator. Equal seeds lead to equal ids. */
  static IdSource from(RandomGenerator random) {
    return () -> {
      long high = (random.nextLong() & ~0xF000L) | 0x4000L;
      long low = (random.nextLong() & 0x3FFF_FFFF_FFFF_FFFFL) | 0x8000_0000_0000_0000L;
      return new UUID(high, low);
    };
  }

  /** A new topic id, which is not reserved and whose text does not start with a dash. */
  default TopicId nextTopicId() {
    TopicId id = TopicId.of(nextUuid());
    while (id.toString().startsWith("-")) {
      id = TopicId.of(nextUuid());
    }
    return id;
  }
}
