package dev.ritsem.service.console;

import dev.ritsem.broker.http.HttpCall;
import java.util.List;

/**
 * Some rows of a longer list.
 *
 * @param total without those that the search leaves out
 */
record Page<T>(int total, List<T> rows) {
  static final int ROWS_MAX = 500;
  static final int ROWS = 50;

  static <T> Page<T> of(HttpCall call, List<T> all) {
    int from = (int) call.number("from", 0, Integer.MAX_VALUE);
    int limit = (int) call.number("limit", ROWS, ROWS_MAX);
    return new Page<>(all.size(), all.stream().skip(from).limit(limit).toList());
  }
}
