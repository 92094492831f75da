package dev.ritsem.client.internal.state;

import dev.ritsem.client.state.Keyed;
import dev.ritsem.wire.routing.KeyPartitioner;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The checks that an operator's keys meet their state. Any partitioner is fine as long as it keeps
 * each key in one partition, which a task cannot see. It can see a changed key, a changed partition
 * count, and inputs that follow different well-known partitioners.
 */
final class KeyPlacement {
  private static final Logger LOG = LoggerFactory.getLogger(KeyPlacement.class);

  /**
   * Two inputs with an unknown partitioner look like different known ones once in so many cases.
   */
  private static final double ODDS_MIN = 1 << 16;

  /** A few stray records do not decide which partitioner an input has. */
  private static final int REFUTING_KEYS_MIN = 4;

  private final String operator;
  private final GraphPlan plan;
  private final int task;
  private final int partitions;
  private final boolean hasSeveralInputs;
  private final SortedMap<String, Keys> inputs = new TreeMap<>();
  private boolean hasForeignKeys;

  /**
   * A task that was added with the wrong settings must not remember them. The first is never new.
   */
  private final boolean isSettled;

  /**
   * The keys of one input so far, with a bit for each, so that counts are at most those of distinct
   * keys.
   *
   * @param notMurmur2 those that Java's partitioner would send elsewhere
   * @param notCrc the same for librdkafka's
   */
  record Keys(long all, long notMurmur2, long notCrc) {
    static final Keys NONE = new Keys(0, 0, 0);

    boolean refutes(long misplaced) {
      int count = Long.bitCount(misplaced);
      return count >= REFUTING_KEYS_MIN && 3 * count >= Long.bitCount(all);
    }
  }

  /**
   * What the operator remembers.
   *
   * @param partitions of its inputs; 0 if that is still open
   * @param hasForeignKeys whether the built-in partitioner would send some of its keys elsewhere
   */
  record Evidence(int partitions, boolean hasForeignKeys, SortedMap<String, Keys> inputs) {
    static final Evidence NONE = new Evidence(0, false, Collections.emptySortedMap());

    static Evidence read(DataInputStream in) throws IOException {
      SortedMap<String, Keys> inputs = new TreeMap<>();
      for (int left = in.readInt(); left > 0; left--) {
        inputs.put(in.readUTF(), new Keys(in.readLong(), in.readLong(), in.readLong()));
      }
      return new Evidence(in.readInt(), in.readBoolean(), inputs);
    }

    void write(DataOutputStream out) throws IOException {
      out.writeInt(inputs.size());
      for (Map.Entry<String, Keys> input : inputs.entrySet()) {
        out.writeUTF(input.getKey());
        out.writeLong(input.getValue().all());
        out.writeLong(input.getValue().notMurmur2());
        out.writeLong(input.getValue().notCrc());
      }
      out.writeInt(partitions);
      out.writeBoolean(hasForeignKeys);
    }
  }

  KeyPlacement(
      String operator, Place place, Blueprint application, TaskBatch batch, Evidence before) {
    this.operator = operator;
    this.plan = application.plan();
    this.task = batch.partition();
    Map<String, Integer> counts = new TreeMap<>();
    place.sources().forEach(topic -> counts.put(topic, batch.partitions().applyAsInt(topic)));
    place
        .repartitions()
        .forEach(topic -> counts.put(topic, application.statePartitions(batch.tasks())));
    if (Set.copyOf(counts.values()).size() > 1) {
      throw new ApplicationDefect(
          "The inputs of the %s are not co-partitioned: their partition counts are %s. Use Topology.repartition for the smaller ones, or a global table."
              .formatted(operator, counts));
    }
    this.partitions = counts.values().iterator().next();
    this.hasSeveralInputs = counts.size() > 1;
    this.hasForeignKeys = before.hasForeignKeys();
    this.isSettled = task == 0 || before.partitions() != 0 || !batch.cut().records().isEmpty();
    inputs.putAll(before.inputs());
    inputs.keySet().retainAll(counts.keySet());
    checkUnmoved(before, place);
  }

  private void checkUnmoved(Evidence before, Place place) {
    if (before.partitions() != 0 && before.partitions() != partitions) {
      throw new ApplicationDefect(
          "The state of the %1$s was written for %2$s partitions, but there are now %3$s, so keys have moved away from it. To keep it, put a repartition step before the operator and set state.partitions to %2$s."
              .formatted(operator, before.partitions(), partitions));
    } else if (hasForeignKeys && place.hasBuiltInPlacement()) {
      throw new ApplicationDefect(
          "The state of the %s was placed by another partitioner than that of its repartition step. To keep it, pass the producer's partitioner to Topology.repartition."
              .formatted(operator));
    }
  }

  void check(Keyed<?, ?> record, byte[] key) {
    int owner = KeyPartitioner.partitionOf(key, partitions);
    Lineage lineage = Lineage.of(record);
    if (owner != task) {
      if (!Objects.deepEquals(record.key(), lineage.key())) {
        throw new ApplicationDefect(
            "The %s received a changed key: the key %s arrived in partition %s, but belongs in partition %s of %s. Use Topology.repartition after Keyed.withKey."
                .formatted(operator, record.key(), task, owner, partitions));
      } else if (!hasForeignKeys) {
        hasForeignKeys = true;
        LOG.info(
            "The input of the {} was not partitioned like Kafka's Java producer would. That is fine unless a key can be in several partitions, as after adding partitions; then use Topology.repartition.",
            operator);
      }
    }
    if (hasSeveralInputs && lineage.input() != null) {
      note(lineage.topic(), key, owner == task);
    }
  }

  private void note(String topic, byte[] key, boolean isMurmur2) {
    CRC32 crc = new CRC32();
    crc.update(key);
    long bit = 1L << (crc.getValue() >>> (Integer.SIZE - 6));
    Keys before = inputs.getOrDefault(topic, Keys.NONE);
    Keys after =
        new Keys(
            before.all() | bit,
            before.notMurmur2() | (isMurmur2 ? 0 : bit),
            before.notCrc() | (crc.getValue() % partitions == task ? 0 : bit));
    if (!after.equals(before)) {
      inputs.put(topic, after);
      inputs.keySet().forEach(other -> compare(topic, other));
    }
  }

  private void compare(String one, String other) {
    if (Math.pow(partitions, keysAgainst(one, other) + keysAgainst(other, one)) >= ODDS_MIN) {
      throw new ApplicationDefect(
          "The inputs of the %s are not co-partitioned: %s and %s were written with different partitioners. Use Topology.repartition for the one that is not from Kafka's Java producer."
              .formatted(operator, one, other));
    }
  }

  /** How many keys of an input follow a partitioner that the other input does not follow. */
  private double keysAgainst(String input, String other) {
    Keys keys = inputs.getOrDefault(input, Keys.NONE);
    Keys others = inputs.getOrDefault(other, Keys.NONE);
    if (plan.isBuiltIn(input)) {
      return others.refutes(others.notMurmur2()) ? Double.POSITIVE_INFINITY : 0;
    }
    boolean isMurmur2 = keys.notMurmur2() == 0;
    boolean isCrc = keys.notCrc() == 0;
    return (isMurmur2 || isCrc)
            && (!isMurmur2 || others.refutes(others.notMurmur2()))
            && (!isCrc || others.refutes(others.notCrc()))
        ? Long.bitCount(keys.all())
        : 0;
  }

  Evidence evidence() {
    return new Evidence(isSettled ? partitions : 0, hasForeignKeys, inputs);
  }
}
