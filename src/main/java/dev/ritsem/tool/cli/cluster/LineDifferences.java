package dev.ritsem.tool.cli.cluster;

import java.util.ArrayList;
import java.util.List;

/** The lines of two texts, as {@code diff} shows them: those that went, came and stayed. */
final class LineDifferences {
  /** Longer texts are compared as a whole. */
  private static final int LINES_MAX = 2_000;

  private LineDifferences() {}

  /** All lines, after {@code -}, {@code +} or a space. */
  static List<String> of(String before, String after) {
    List<String> old = before.lines().toList();
    List<String> fresh = after.lines().toList();
    List<String> result = new ArrayList<>();
    if (old.size() > LINES_MAX || fresh.size() > LINES_MAX) {
      old.forEach(line -> result.add("- " + line));
      fresh.forEach(line -> result.add("+ " + line));
      return result;
    }
    int[][] common = commonLines(old, fresh);
    int i = 0;
    int j = 0;
    while (i < old.size() || j < fresh.size()) {
      if (i < old.size() && j < fresh.size() && old.get(i).equals(fresh.get(j))) {
        result.add("  " + old.get(i));
        i++;
        j++;
      } else if (j == fresh.size() || (i < old.size() && common[i + 1][j] >= common[i][j + 1])) {
        result.add("- " + old.get(i));
        i++;
      } else {
        result.add("+ " + fresh.get(j));
        j++;
      }
    }
    return result;
  }

  /** How many lines the rests of both texts have in common, from each line on. */
  private static int[][] commonLines(List<String> old, List<String> fresh) {
    int[][] common = new int[old.size() + 1][fresh.size() + 1];
    for (int i = old.size() - 1; i >= 0; i--) {
      for (int j = fresh.size() - 1; j >= 0; j--) {
        common[i][j] =
            old.get(i).equals(fresh.get(j))
                ? common[i + 1][j + 1] + 1
                : Math.max(common[i + 1][j], common[i][j + 1]);
      }
    }
    return common;
  }
}
