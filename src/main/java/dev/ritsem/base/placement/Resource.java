package dev.ritsem.base.placement;

/** What replicas use of their brokers. */
public enum Resource {
  DATA(0, "data"),
  TRAFFIC_IN(1, "incoming traffic"),
  TRAFFIC_OUT(2, "outgoing traffic"),
  REPLICAS(3, "replicas"),
  LEADERS(4, "leaderships");

  private final int index;
  private final String text;

  Resource(int index, String text) {
    this.index = index;
    this.text = text;
  }

  /** Its place in arrays with an element for each resource. */
  public int index() {
    return index;
  }

  /** Its name in a sentence. */
  public String text() {
    return text;
  }
}
