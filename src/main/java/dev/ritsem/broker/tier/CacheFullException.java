package dev.ritsem.broker.tier;

import java.io.IOException;

/** A download finds no memory at the moment. Its readers get no error, and ask again. */
final class CacheFullException extends IOException {
  private static final long serialVersionUID = 1;

  CacheFullException() {
    super("all the memory for remote records is in use");
  }
}
