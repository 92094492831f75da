package dev.ritsem.base.concurrent;

/** The heap of a JVM, as far as a node watches it. Tests replace it. */
public interface Heap {
  /** The heap of this JVM. */
  Heap REAL =
      new Heap() {
        @Override
        public boolean isFullerThan(double share) {
          return HeapExhaustion.isFullerThan(share);
        }

        @Override
        public void collect() {
          System.gc();
        }
      };

  /** Whether the last full collection has left more than this share in use, from 0 to 1. */
  boolean isFullerThan(double share);

  /** Runs a full collection. Blocks. */
  void collect();
}
