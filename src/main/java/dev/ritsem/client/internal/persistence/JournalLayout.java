package dev.ritsem.client.internal.persistence;

/** The topic of the events, as it is now. */
record JournalLayout(String topic, int topicHash, int partitions) {
  int partitionOf(int slice) {
    return Slices.partitionOf(slice, partitions);
  }
}
