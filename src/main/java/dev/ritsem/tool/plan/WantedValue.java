package dev.ritsem.tool.plan;

/** The value of a topic's setting in a file. */
public record WantedValue(String text, FileLine place) {
  @Override
  public String toString() {
    return text + " at " + place;
  }
}
