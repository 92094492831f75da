package dev.ritsem.client.internal.time;

import java.util.List;

/** What the sources of one graph are doing in one task. The order is part of the format. */
public enum Activity {
  /** None has had a record for the idle timeout. */
  IDLE,
  ACTIVE,
  /** One has woken up with an old record, so old records of other partitions may follow. */
  REPLAYING;

  Activity orBusier(Activity other) {
    return compareTo(other) >= 0 ? this : other;
  }

  private static final List<Activity> BY_CODE = List.of(values());

  static Activity of(byte code) {
    return BY_CODE.get(code);
  }

  byte code() {
    return (byte) BY_CODE.indexOf(this);
  }
}
